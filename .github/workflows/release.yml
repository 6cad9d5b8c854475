# Publishes a version tag. CONTRIBUTING.md has the steps, and the settings that this needs.
# Each destination is a job of its own, so a failed one can be repeated alone.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+-*"]

permissions:
  contents: read

env:
  VERSION: ${{ github.ref_name }}
  REGISTRY: ${{ vars.IMAGE_REGISTRY }}
  CHANNEL: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}

defaults:
  run:
    shell: bash

jobs:
  long-checks:
    uses: ./.github/workflows/nightly.yml

  build:
    needs: long-checks
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # for the notes
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # a release trusts nothing that other runs wrote
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: make web test release check-release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: bin/release
          if-no-files-found: error

  image:
    needs: build
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: |
          image=${REGISTRY:?set the variable IMAGE_REGISTRY}/${GITHUB_REPOSITORY,,}:$VERSION-$ARCH
          docker build --build-arg VERSION --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" -t "$image" .
          docker run --rm "$image" version | grep -F "klatch $VERSION "
          docker login "$REGISTRY" -u "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$image"
        env:
          ARCH: ${{ matrix.arch }}
          TOKEN: ${{ github.token }}

  manifest:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      packages: write
    steps:
      - run: |
          image=$REGISTRY/${GITHUB_REPOSITORY,,}
          docker login "$REGISTRY" -u "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker buildx imagetools create -t "$image:$VERSION" -t "$image:$CHANNEL" "$image:$VERSION-amd64" "$image:$VERSION-arm64"
        env:
          TOKEN: ${{ github.token }}

  npm:
    needs: image # npm never accepts a version twice, so all builds come first
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write # for provenance
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NODE_AUTH_TOKEN"
          npm publish "./klatch-client-${VERSION#v}.tgz" --access public --provenance --tag "$CHANNEL"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}

  github:
    needs: [manifest, npm]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - run: gh release create "$VERSION" --verify-tag --title "$VERSION" --notes-file notes.md --prerelease="$PRERELEASE" klatch* SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ env.CHANNEL != 'latest' }}
