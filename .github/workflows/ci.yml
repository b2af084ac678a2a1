# The steps of .ci/run as separate jobs, and the tests on the users' systems.
name: CI

on:
  push: { branches: [main] }
  pull_request:

permissions: { contents: read }

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: check, run: npm run check -- --no-skip }
          - { name: unit and smoke tests, run: npm test -- --no-skip }
          - { name: simulations, run: npm test -- --no-skip --tier simulation }
          - { name: processes, run: npm test -- --no-skip --tier processes }
          - { name: timing, run: npm test -- --no-skip --tier timing }
          - name: SDKs
            run: node scripts/run.cjs test/sdks/build-and-lint.ts && npm test -- --no-skip --tier sdks
          - { name: package, run: node scripts/run.cjs scripts/package/try.ts }
          - name: mutations of the verdicts
            run: "npm run mutate -- --by tests --only drills: --only routes:"
          - { name: containers, run: .ci/containers }
    steps:
      - uses: actions/checkout@v5
        # The containers open the volumes of an earlier commit.
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/tools
      - run: ${{ matrix.run }}

  systems:
    name: ${{ matrix.system }}, ${{ matrix.tests }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        system: [macos-15, ubuntu-24.04-arm]
        # Together, the tiers take longer than one job may.
        tests: [--tier unit --tier smoke, --tier simulation, --tier processes, --tier timing]
        include:
          - { tests: --tier unit --tier smoke, package: true }
          # The tests of real clusters use POSIX signals and shell scripts.
          - { system: windows-2025, tests: --all --part cpu-bound, package: true }
    defaults:
      run: { shell: bash }
    steps:
      - uses: actions/checkout@v5
        # The rolling upgrade installs an earlier commit.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v6
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - if: matrix.package
        run: node scripts/run.cjs test/platforms/try.ts
      - run: npm test -- ${{ matrix.tests }}
