# Runs make test and make test-system on each push and pull request, and for release.yml.
name: Check

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
    inputs:
      no-retries:
        description: Repeat no test whose wait ran out of time.
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: check-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  PIPAM_NO_RETRIES: ${{ inputs.no-retries && '1' || '' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      # The tests make network namespaces and mounts, and listen at ::1.
      options: --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: .build/logs
          include-hidden-files: true
