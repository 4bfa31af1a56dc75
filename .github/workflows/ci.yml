# Runs every job of .ci/run, side by side. The manual is docs/internals/testing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        shell: bash
        run: .ci/run list | jq -Rnr '"jobs=\([inputs])"' >> "$GITHUB_OUTPUT"

  run:
    needs: list
    name: ${{ matrix.job }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    container:
      # The tests use Debian's packages, mount file systems and make network namespaces.
      image: node:26-bookworm
      # An overlay cannot be mounted on the container's own overlay, so /tmp is a volume.
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build the releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.job }}

  # Development on the two other systems: docs/reference/platforms.md. Much of the test suite needs Linux.
  develop:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      # This builds Kvorum.
      - run: npm ci
      - run: npx vitest run --project processes test/system/cluster/development.test.ts
