# Runs a slice of the long check that was attempted least recently, and commits the result.
name: Nightly

on:
  schedule:
    - cron: "17 0,2,4 * * *"
  workflow_dispatch:
    inputs:
      check:
        description: A target in .ci/long-checks.txt; empty runs the oldest
        type: string

permissions:
  contents: write

concurrency: nightly

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # for the age of each check
          ref: ${{ github.ref }} # with the result of a run that this one waited for
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          cache: npm
          cache-dependency-path: "**/package-lock.json"
      - uses: mamba-org/setup-micromamba@v2 # for .ci/setup
        with:
          init-shell: none
      - name: Allow the user namespaces of check-calls
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: make check-next CHECK="$CHECK"
        timeout-minutes: 130 # leaves time to record a check that hangs
        env:
          CHECK: ${{ inputs.check }}
      - name: Record the result
        if: ${{ !cancelled() }}
        run: |
          if git diff --quiet .ci/long-checks.txt; then exit 0; fi
          git config user.name 'github-actions[bot]'
          git config user.email 'github-actions[bot]@users.noreply.github.com'
          git commit -m 'ci: record the result of a long check' .ci/long-checks.txt
          git pull --rebase
          git push
