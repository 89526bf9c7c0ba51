# For a tag such as v0.7.0: builds and tries the packages, and publishes them if all three tiers of
# tests pass on amd64. If arm64 fails, amd64 is published alone. Started by hand, it does all but
# publish.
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

  amd64:
    uses: ./.github/workflows/package.yml
    with:
      architecture: amd64
      runner: ubuntu-24.04

  arm64:
    uses: ./.github/workflows/package.yml
    with:
      architecture: arm64
      runner: ubuntu-24.04-arm

  downloads:
    needs: [amd64, arm64]
    if: ${{ !cancelled() && needs.amd64.result == 'success' }}
    runs-on: ubuntu-24.04
    container: debian:bookworm
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: tools/install-packages apt-utils gnupg xz-utils
      - uses: actions/download-artifact@v7
        with:
          name: amd64
          path: .build/packages
      - if: needs.arm64.result == 'success'
        uses: actions/download-artifact@v7
        with:
          name: arm64
          path: .build/packages
      - name: Add checksums, the apt repository and the notes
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
          project=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          packaging/downloads "$project/releases/latest/download" "$key" "$TAG"
          packaging/release-notes "$project" > .build/notes.md
          cat .build/notes.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v6
        with:
          name: downloads
          path: |
            .build/downloads
            .build/notes.md
          include-hidden-files: true
          if-no-files-found: error

  publish:
    needs: [check, test-release, downloads]
    # Without !cancelled(), a failure of arm64 would skip this job too.
    if: >-
      !cancelled() && github.event_name == 'push' && needs.check.result == 'success'
      && needs.test-release.result == 'success' && needs.downloads.result == 'success'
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
          cd downloads
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "pipam ${GITHUB_REF_NAME#v}" \
            --notes-file ../notes.md ./*
