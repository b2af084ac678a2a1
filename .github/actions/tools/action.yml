name: Install the tools
description: Installs what the checks and tests need on an Ubuntu runner, which already has Chrome, Docker, Helm and Maven.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with: { node-version: 26, cache: npm }
    - uses: actions/setup-python@v6
      with: { python-version: "3.13" }
    - uses: actions/setup-go@v6
      with: { go-version: stable, cache: false }
    - shell: bash
      run: |
        sudo apt-get update -qq
        sudo apt-get install -y -qq python3-boto3 redis-server prometheus shfmt
        command -v /usr/lib/postgresql/*/bin/postgres || sudo apt-get install -y -qq postgresql
        # Ubuntu forbids the user namespaces in which the tests keep programs off the network.
        sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
        pip install --quiet --requirement .ci/python-tools.txt py-partiql-parser
        # setup-go has put the folder of this command on the PATH.
        go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
        npm ci
        npm install --silent --prefix test/adapters
