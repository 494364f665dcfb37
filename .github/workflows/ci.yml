name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      # This Debian has PostgreSQL 15 and etcd 3.4, with which the tests compare answers.
      image: debian:12
      # Tests make network namespaces and mounts, and leave orphans for init to reap.
      options: --privileged --init
    steps:
      - name: Install git
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build earlier releases.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .github/install-maven
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/run ${{ github.ref_type == 'tag' && '--release' || '' }}

  package:
    if: github.ref_type == 'tag'
    needs: test
    strategy:
      matrix:
        # A package holds a Java runtime and a class cache, so each architecture builds its own.
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .github/install-maven
      - name: Check that the tag names the version
        run: |
          bin/build-info | tee -a "$GITHUB_ENV" | grep -xF "version=${GITHUB_REF_NAME#v}"
      - name: Build the packages
        run: bin/package
      - name: Build the image
        run: |
          image=mainstay:${version:?}
          docker build --tag "$image" --file server/src/package/Dockerfile \
            --label "org.opencontainers.image.version=$version" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" target
          docker run --rm --entrypoint mainstay "$image" --version
          docker save "$image" | gzip >"target/mainstay-image-$version-$ARCH.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: mainstay-${{ matrix.arch }}
          if-no-files-found: error
          path: |
            target/mainstay*.tar.gz
            target/mainstay*.deb
            target/mainstay*.jar
