name: Install the tools
description: Installs what the checks and tests need on an Ubuntu runner, which already has Chrome, Docker and Helm.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with: { node-version: 26, cache: npm }
    - uses: actions/setup-python@v6
      with: { python-version: "3.15" }
    - uses: actions/setup-go@v6
      with: { go-version: "1.27", cache: false }
    - uses: actions/setup-java@v5
      with: { distribution: temurin, java-version: 25 }
    - shell: bash
      run: |
        sudo apt-get update -qq
        sudo apt-get install -y -qq python3-boto3 lsof redis-server prometheus shfmt
        command -v /usr/lib/postgresql/*/bin/postgres || sudo apt-get install -y -qq postgresql
        # Ubuntu forbids the user namespaces in which the tests keep programs off the network.
        sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
        maven=3.10.3
        curl -fsS "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$maven/apache-maven-$maven-bin.tar.gz" |
          tar -xz -C "$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-$maven/bin" >> "$GITHUB_PATH"
        pip install --quiet --requirement .ci/python-tools.txt
        # setup-go has put the folder of this command on the PATH.
        go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
        npm ci
        npm install --silent --prefix test/adapters
