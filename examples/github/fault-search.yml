# Searches the DynamoDB calls that a pull request has changed. A finding fails the job, and is shown in the diff if its
# own line has changed. Copy this file to .github/workflows. The project needs azimuth-db among its development
# dependencies, with the tarball committed, and the azimuth.yaml that `azimuth init` writes.
name: Fault search

on: pull_request

permissions:
  # In a private repository the upload needs this to read its own workflow run.
  actions: read
  contents: read
  security-events: write

jobs:
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        # --since needs the commit at which the branch began.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v6
        with: { node-version: 26, cache: npm }
      - run: npm ci
      # Install here whatever else your tests need, such as Python's packages.

      # The path runs only the installed command. npx would download another package if this one were missing.
      - run: node_modules/.bin/azimuth explore --since "origin/$GITHUB_BASE_REF" --budget 10min

      - if: ${{ !cancelled() && hashFiles('explore-reports/explore.sarif') != '' }}
        uses: github/codeql-action/upload-sarif@v4
        with: { sarif_file: explore-reports/explore.sarif, category: azimuth }
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with: { name: explore-reports, path: explore-reports }
