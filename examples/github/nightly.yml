# Runs the drills of the folder `drills` three times each, and fails if one fails or is worse than in the last good
# night. Copy this file to .github/workflows. The project needs azimuth-db among its development dependencies, with the
# tarball committed.
name: Nightly drills

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      new-baseline:
        description: Accept the current results as the baseline
        type: boolean

permissions:
  contents: read

jobs:
  drills:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26, cache: npm }
      - run: npm ci

      - if: ${{ !inputs.new-baseline }}
        uses: actions/cache/restore@v4
        with:
          path: baseline
          key: drills-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: drills-
      # The folder is empty on the first night.
      - run: mkdir -p baseline
      - run: node_modules/.bin/azimuth drill run drills --repeat 3 --baseline baseline

      # These two steps run only after a success, so a regression fails every night until it is fixed or accepted.
      - run: rm -rf baseline && mkdir baseline && cp drill-reports/*.json baseline
      - uses: actions/cache/save@v4
        with:
          path: baseline
          key: drills-${{ github.run_id }}-${{ github.run_attempt }}

      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: drill-reports
          # The histories have your items.
          path: |
            drill-reports
            !drill-reports/**/*.history.gz
