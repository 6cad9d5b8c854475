# Runs the long check that passed least recently, and commits the record of that.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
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
      - run: make check-next CHECK="$CHECK"
        env:
          CHECK: ${{ inputs.check }}
      - name: Record the result
        run: |
          if git diff --quiet .ci/long-checks.txt; then exit 0; fi
          git config user.name 'github-actions[bot]'
          git config user.email 'github-actions[bot]@users.noreply.github.com'
          git commit -m 'ci: record a long check that passed' .ci/long-checks.txt
          git pull --rebase
          git push
