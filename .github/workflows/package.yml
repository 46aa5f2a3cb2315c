# Checks the package of a tag, and keeps its tarball as an artifact. It publishes nothing.
name: package
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:26-bookworm
      options: --privileged --init
    env:
      CI_REQUIRE_ALL: "1"
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - name: The tag, package.json and the changelog name the same version
        run: |
          version=$(node -p "require('./package.json').version")
          test "$GITHUB_REF_NAME" = "v$version"
          grep -Fx "## $version" CHANGELOG.md
      - run: npm ci
      - run: npm run test:deep -- package released
      - run: npm pack
      - uses: actions/upload-artifact@v7
        with:
          name: seamproof-${{ github.ref_name }}
          path: seamproof-*.tgz
          if-no-files-found: error
