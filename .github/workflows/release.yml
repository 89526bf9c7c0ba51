# For a tag such as v0.3.0: builds the package on Debian 12, so that it runs on Proxmox VE 8 and 9,
# and publishes it as a release whose files are an apt repository too. With the secret APT_KEY, an
# armoured secret key of gpg's without a passphrase, the repository is signed.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    container: swift:6.3-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Install make and gpg
        run: apt-get update -q && apt-get install -y --no-install-recommends make gnupg
      - name: Build the package
        run: make deb
      - name: Add checksums and the apt repository
        env:
          APT_KEY: ${{ secrets.APT_KEY }}
        run: |
          key=
          if [ -n "$APT_KEY" ]; then
            printenv APT_KEY | gpg --batch --import
            key=$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')
          fi
          make downloads TAG="$GITHUB_REF_NAME" KEY="$key" \
            URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/latest/download"
      - uses: actions/upload-artifact@v4
        with:
          name: downloads
          path: .build/downloads
          include-hidden-files: true
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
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
