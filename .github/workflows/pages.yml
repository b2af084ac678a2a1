# Publishes the manual and the lab. In the repository's settings, the source of Pages must be "GitHub Actions".
name: Pages

on:
  push: { branches: [main] }
  workflow_dispatch:

permissions: { contents: read }

concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { contents: read, pages: read }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26, cache: npm }
      - id: pages
        uses: actions/configure-pages@v6
      - run: npm run site -- --base "$BASE_PATH/" --source-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_SHA"
        env:
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v5
        with: { path: site/dist }

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { pages: write, id-token: write }
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
