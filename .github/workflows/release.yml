# For a tag such as `v0.13.0`: builds and tries the program and the wheel on each system, and attaches them, the page and
# the manual to a draft release. `.ci/RELEASING.md` has the steps that follow.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  RUST: "1.100.1"
  # The license notices and the pasted commands are not ASCII.
  PYTHONIOENCODING: utf-8

jobs:
  build:
    name: ${{ matrix.target }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, target: x86_64-unknown-linux-gnu, shells: sh bash}
          - {runner: windows-2025, target: x86_64-pc-windows-msvc, wheel: win_amd64, shells: cmd powershell pwsh}
          - {runner: macos-15, target: aarch64-apple-darwin, wheel: macosx_11_0_arm64, shells: sh zsh}
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag is the version
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - name: Install Rust
        run: |
          rustup toolchain install "$RUST" --profile minimal --target wasm32-unknown-unknown --no-self-update
          rustup default "$RUST"
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"

      - uses: actions/setup-node@v5
        if: runner.os == 'Linux'
        with:
          node-version: 26
      # `.ci/book` installs mdBook with it.
      - uses: mamba-org/setup-micromamba@v3
        if: runner.os == 'Linux'
      - name: Build the archive, the wheel, the page and the manual
        if: runner.os == 'Linux'
        run: .ci/release

      - name: Build the archive and the wheel
        if: runner.os != 'Linux'
        env:
          HADR_PROGRAM: ${{ github.workspace }}/target/${{ matrix.target }}/lto/hadr${{ runner.os == 'Windows' && '.exe' || '' }}
          HADR_PLATFORM: ${{ matrix.wheel }}
          MACOSX_DEPLOYMENT_TARGET: "11.0"
          # Users may not be allowed to install the Visual C++ runtime.
          CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
        run: |
          cargo build --locked --profile lto --bin hadr --target "$TARGET"
          python .ci/notices.py "$TARGET" > python/LICENSE-crates.txt
          python .ci/archive.py "$TARGET" python/LICENSE-crates.txt target/dist "$HADR_PROGRAM"
          python -m pip wheel --wheel-dir target/dist ./python

      - name: Try the archive and the wheel
        env:
          SHELLS: ${{ matrix.shells }}
        run: |
          python -m pip install --no-index target/dist/*.whl
          python .ci/smoke.py target/dist/hadr-*-"$TARGET".*
          for shell in $SHELLS; do python .ci/paste.py "$shell"; done
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.target }}
          path: target/dist/hadr*
          if-no-files-found: error

  attach:
    needs: build
    # A system that fails must not hold back the files of the others.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - name: Attach the files to the release of the tag
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          # Without any file, this fails before a release is created.
          sha256sum hadr* > SHA256SUMS
          if ! gh release view "$GITHUB_REF_NAME" > /dev/null 2>&1; then
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "hadr ${GITHUB_REF_NAME#v}" \
              --notes "Open hadr.html in a browser, or install the program from the archive or the wheel for your system."
          fi
          gh release upload "$GITHUB_REF_NAME" --clobber hadr* SHA256SUMS
      - name: Say in its notes which files are missing
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          # A repeated run replaces these lines, and keeps the rest of the notes.
          notes=$(gh release view "$GITHUB_REF_NAME" --json body --jq .body | sed '/^- Missing: /d')
          printf '%s\n\n' "$notes" > notes.md
          expect() {
            compgen -G "$1" > /dev/null || echo "- Missing: $2. The build or its checks failed." >> notes.md
          }
          expect 'hadr-*-linux-gnu.tar.gz' "hadr.html, the manual, and the archive and the wheel for Linux"
          expect 'hadr-*-windows-msvc.zip' "the zip and the wheel for Windows"
          expect 'hadr-*-apple-darwin.tar.gz' "the archive and the wheel for macOS"
          gh release edit "$GITHUB_REF_NAME" --notes-file notes.md
