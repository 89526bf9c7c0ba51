# Once a week: all three tiers, the mutants, and seeds that no run has had. No test is repeated.
name: Weekly

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

env:
  PIPAM_NO_RETRIES: "1"
  PIPAM_NO_WARNINGS: "1"

jobs:
  check:
    uses: ./.github/workflows/check.yml
    with:
      no-retries: true

  test-release:
    uses: ./.github/workflows/test-release.yml
    with:
      no-retries: true

  mutants:
    runs-on: ubuntu-24.04
    container: swift:6.3.1-bookworm
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: tools/install-packages make patch python3
      - run: make mutants

  seeds:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      # The tests make network namespaces and mounts, and listen at ::1.
      options: --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Choose the seeds
        run: |
          first=$((GITHUB_RUN_NUMBER * 10000))
          echo "FIRST=$first" >> "$GITHUB_ENV"
          echo "PIPAM_SEEDS=$first-$((first + 319))" | tee -a "$GITHUB_ENV" "$GITHUB_STEP_SUMMARY"
      - run: make test-system ONCE=1 ONLY=seeds
      - if: ${{ !cancelled() }}
        run: make simulate FIRST="$FIRST" SEEDS=5000
