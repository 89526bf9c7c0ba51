# For a tag such as v0.5.0: builds the package on Debian 12, so that it runs on Proxmox VE 8 and 9,
# tries it on Debian 12 and 13, and publishes it if all three tiers of tests pass. Started by hand,
# it does all but publish.
#
# With the secret APT_KEY, an armoured secret key of gpg's without a passphrase, the release's files
# are a signed apt repository too.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yml

  test-release:
    uses: ./.github/workflows/test-release.yml

  build:
    runs-on: ubuntu-24.04
    container: swift:6.3.1-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install make and gpg
        run: tools/install-packages make gnupg
      - name: Build the package
        run: make deb FINAL=1
      - name: Add checksums and the apt repository
        env:
          APT_KEY: ${{ secrets.APT_KEY }}
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
        run: |
          key=
          if [ -n "$APT_KEY" ]; then
            printenv APT_KEY | gpg --batch --import
            key=$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')
          else
            echo "::warning::Without the secret APT_KEY the release is no apt repository."
          fi
          make downloads TAG="$TAG" KEY="$key" \
            URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/latest/download"
      - uses: actions/upload-artifact@v6
        with:
          name: downloads
          path: .build/downloads
          include-hidden-files: true
          if-no-files-found: error

  try:
    needs: build
    runs-on: ubuntu-24.04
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
          name: downloads
          path: /tmp
      - name: Install, upgrade and purge the package
        run: apt-get update -q && sh -ex Tests/Package/in-chroot ${{ matrix.suite }}
      - name: Run the demo with its programs
        run: tools/install-packages make ca-certificates && make demo PACKAGE="$(echo /tmp/pipam_*.deb)"

  publish:
    if: github.event_name == 'push'
    needs: [check, test-release, try]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: downloads
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "pipam ${GITHUB_REF_NAME#v}" \
            --notes "CHANGELOG.md says what to do and what is new." ./*
