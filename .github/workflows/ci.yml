name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  all-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v4
        with:
          node-version-file: tests/spec/package.json
      # .ci/run installs these only as root, and their tests are skipped without them.
      - run: >-
          sudo apt-get update &&
          sudo apt-get install -y --no-install-recommends etcd-server etcd-client pgbouncer postgresql strace wine wine64
      - run: .ci/run --all
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-results-linux
          path: artifacts/test-results

  quick-tests:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet run --project tests/RunAll -- -p:Precompile=false
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-results-${{ matrix.os }}
          path: artifacts/test-results

  packages-and-site:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      PROJECT_URL: ${{ github.server_url }}/${{ github.repository }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      # Only the workflow knows where the repository is hosted.
      - run: >-
          dotnet pack Akka.Smr.sln -o artifacts/packages -p:ContinuousIntegrationBuild=true
          -p:EnableSourceLink=true -p:PublishRepositoryUrl=true -p:PackageProjectUrl="$PROJECT_URL"
      - run: dotnet build tests/Akka.Smr.Site.Tests -c Release
      - run: dotnet tool restore && dotnet docfx site/docfx.json --warningsAsErrors
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: artifacts/packages
      - uses: actions/upload-pages-artifact@v3
        with:
          path: artifacts/site

  publish-site:
    if: github.event_name == 'push'
    needs: [all-tests, packages-and-site]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
