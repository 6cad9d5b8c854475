# Runs the long checks, and looks for known vulnerabilities. A release runs it too.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
  workflow_dispatch:
    inputs:
      checks:
        description: Targets of .ci/long.mk; empty runs all
        type: string
      seed:
        description: The seed of a run to repeat
        type: string

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # for the released commits
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: "**/package-lock.json"
      - uses: mamba-org/setup-micromamba@v2 # for .ci/setup
        with:
          init-shell: none
      - name: Allow the user namespaces of check-calls
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Download the LiveKit that the manual installs
        shell: bash # with pipefail
        run: |
          version=$(sed -n 's/^version=//p' docs/run/calls.md)
          archive=livekit_${version}_linux_amd64.tar.gz
          release=https://github.com/livekit/livekit/releases/download/v$version
          cd "$RUNNER_TEMP"
          curl -fsSL --retry 3 -O "$release/$archive" -O "$release/checksums.txt"
          grep " $archive\$" checksums.txt | sha256sum -c -
          tar -xzf "$archive" livekit-server
      - run: make check-long
        if: ${{ !cancelled() }} # without the download, only check-calls fails
        env:
          LIVEKIT: ${{ runner.temp }}/livekit-server
          CHECKS: ${{ inputs.checks }}
          SEED: ${{ inputs.seed || '0' }}
      - run: make vuln
        if: ${{ !cancelled() }}
