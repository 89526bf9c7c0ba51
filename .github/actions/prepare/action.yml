name: Prepare
description: Installs what the Swift image lacks to run all tests.

runs:
  using: composite
  steps:
    - run: tools/install-packages make bzip2
      shell: bash
    # Tests/Servers/install gets OpenTofu and Traefik with it.
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
        generate-run-shell: false
