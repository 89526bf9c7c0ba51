# Runs the stages of make test-release side by side, for release.yml and weekly.yml.
name: Test a release

on:
  workflow_call:
    inputs:
      no-retries:
        description: Repeat no test whose wait ran out of time.
        type: boolean
        default: false

permissions:
  contents: read

env:
  PIPAM_NO_RETRIES: ${{ inputs.no-retries && '1' || '' }}
  PIPAM_NO_WARNINGS: "1"

jobs:
  stages:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        stages: [scenarios, long, package machines upgrade commands benchmarks]
    container:
      image: swift:6.3.1-bookworm
      # The tests make network namespaces and mounts, and listen at ::1.
      options: --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Get the package of the latest release, if there is one
        if: contains(matrix.stages, 'upgrade')
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          tools/install-packages gh
          latest=$(gh release list --exclude-drafts --limit 1)
          if [ -n "$latest" ]; then
            gh release download --pattern 'pipam_*_amd64.deb' --dir /tmp/old
            echo "OLD=$(ls /tmp/old/*.deb)" >> "$GITHUB_ENV"
          fi
      - run: make test-release ONCE=1 STAGES='${{ matrix.stages }}'
