# Builds the files of a release for a tag, and attaches them to a draft. The manual is docs/internals/releasing.md.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: node
        name: Download the shipped Node.js, and verify its published checksums
        run: |
          version=$(sed -n 's/^shipped_node=//p' .ci/run)
          echo "version=$version" >> "$GITHUB_OUTPUT"
          cd "$RUNNER_TEMP"
          for file in SHASUMS256.txt "node-v$version-linux-"{x64,arm64}.tar.gz; do
            curl --fail --silent --show-error --remote-name "https://nodejs.org/dist/v$version/$file"
          done
          for arch in x64 arm64; do
            grep " node-v$version-linux-$arch.tar.gz\$" SHASUMS256.txt | sha256sum --check --strict
            mv "node-v$version-linux-$arch.tar.gz" "node-$arch.tar.gz"
          done
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ steps.node.outputs.version }}
          package-manager-cache: false
      - run: npm ci
      - run: >-
          npm run release -- "$GITHUB_REF_NAME" --out "$RUNNER_TEMP/release"
          --node "$RUNNER_TEMP/node-x64.tar.gz" --node "$RUNNER_TEMP/node-arm64.tar.gz"
      - name: Check that the tagged commit has this version and its interfaces
        run: git add --all && git diff --cached --stat --exit-code
      - name: Create a draft, which a maintainer publishes
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" "$RUNNER_TEMP"/release/* --draft --verify-tag --notes 'See CHANGELOG.md.'
