# Runs each part of `npm run test:deep` once a week, as a job of its own. The part `released` builds the releases from
# the history, and checks what they have promised.
name: deep tests
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - id: list
        run: echo "names=$(node scripts/test-deep.mjs --names)" >> "$GITHUB_OUTPUT"
  part:
    needs: parts
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.parts.outputs.names) }}
    # The tests install Debian's packages, make network namespaces, and start a container engine of their own.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: npm ci
      - run: npm run test:deep -- "$PART"
        env:
          PART: ${{ matrix.name }}
          # A test that lacks a program fails instead of being skipped.
          CI_REQUIRE_ALL: "1"
