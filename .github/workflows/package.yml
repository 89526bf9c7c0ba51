# For release.yml: builds the package of one architecture on Debian 12, so that it runs on Proxmox VE 8
# and 9, and tries it on Debian 12 and 13.
name: Package

on:
  workflow_call:
    inputs:
      architecture:
        description: Debian's name of the architecture, which also names the artifact.
        type: string
        required: true
      runner:
        description: A runner of that architecture.
        type: string
        required: true

permissions:
  contents: read

env:
  PIPAM_NO_WARNINGS: "1"

jobs:
  build:
    runs-on: ${{ inputs.runner }}
    container: swift:6.3.1-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the package
        run: tools/install-packages make && make deb FINAL=1
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ inputs.architecture }}
          path: .build/packages/pipam_*_${{ inputs.architecture }}.deb
          include-hidden-files: true
          if-no-files-found: error

  try:
    needs: build
    runs-on: ${{ inputs.runner }}
    strategy:
      matrix:
        suite: [bookworm, trixie]
    container: debian:${{ matrix.suite }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          name: ${{ inputs.architecture }}
          path: /tmp
      - name: Install, upgrade and purge the package
        run: apt-get update -q && sh -ex Tests/Package/in-chroot ${{ matrix.suite }}
      - name: Run the demo with its programs
        run: tools/install-packages make ca-certificates && make demo PACKAGE="$(echo /tmp/pipam_*.deb)"
