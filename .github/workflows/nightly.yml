# The runs that take too long for every change. The run's number is the seed, so each night tries other inputs.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions: { contents: read }

jobs:
  long:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      SEED: ${{ github.run_number }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: simulation
            run: npm run sim -- --seeds 500 --from "${SEED}000"
          - name: fuzzing
            run: AZIMUTH_FUZZ_MINUTES=30 AZIMUTH_SEED="$SEED" npm test -- --no-skip fuzz
          - { name: Kubernetes, run: .ci/kubernetes }
          - { name: release, run: npm run release }
          - name: Wine, arm64 and musl
            run: |
              sudo apt-get install -y -qq wine wine64 musl qemu-user libstdc++6-arm64-cross libatomic1-arm64-cross
              node scripts/run.cjs test/platforms/try.ts wine arm64 musl
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ${{ matrix.run }}

  terraform:
    name: Terraform
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v2
      - run: |
          tools="$RUNNER_TEMP/tofu"
          micromamba create -y -q -p "$tools" -c conda-forge opentofu terraform-provider-aws
          node scripts/run.cjs test/terraform/cycle.ts --program "$tools/bin/tofu" --plugins "$tools/plugins"
