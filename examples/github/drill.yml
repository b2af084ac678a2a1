# Tries every failure on an HTTP service. A problem that azimuth-accepted.json does not list fails the job, and appears
# as an alert at its line. Copy this file to .github/workflows. The project needs azimuth-db among its development
# dependencies, with the tarball committed, and a drill.yaml with its setup, service and traffic.
name: Drill

on:
  pull_request:
  push:
    branches: [main]

permissions:
  # In a private repository the upload needs this to read its own workflow run.
  actions: read
  contents: read
  security-events: write

jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26, cache: npm }
      - run: npm ci
      # Install and build here whatever else your service needs.

      # The path runs only the installed command. npx would download another package if this one were missing.
      - run: node_modules/.bin/azimuth drill all --service-from drill.yaml

      # A private repository accepts the upload only with GitHub Code Security.
      - if: ${{ !cancelled() && hashFiles('drill-reports/all.sarif') != '' }}
        continue-on-error: true
        uses: github/codeql-action/upload-sarif@v4
        with: { sarif_file: drill-reports/all.sarif, category: azimuth-drill }
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: drill-reports
          # The histories have your items.
          path: |
            drill-reports
            !drill-reports/**/*.history.gz
