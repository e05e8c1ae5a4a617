# All tests on Linux. On each system, also the README's two commands and the first step of each path.
# docs/run/systems.md says what is known without this.
name: verify

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  all-tests:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # .ci/install needs root on Debian 12.
      image: node:24-bookworm
      # Tests make namespaces and mounts of their own, wait for orphans to end, and run browsers.
      options: --privileged --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          # The earlier releases are built from their commits.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
      - name: Run all tests
        # The runner's user owns the checkout and the home folder, and Git and Firefox refuse those of others.
        run: |
          chown -R root: . "$HOME"
          .ci/run

  verify:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          package-manager-cache: false
      - name: Use the current npm
        run: npm install --global npm@latest
      - name: Start a node
        run: printf 'store create --root\nput hello world\nget hello\n' | npm start | grep -x world
      - name: Verify
        if: ${{ !cancelled() }}
        run: npm test
      - name: Check the contracts of storage on this system's disk
        if: ${{ !cancelled() }}
        run: node node_modules/vitest/vitest.mjs run packages/proof/testkit/test/lmdb-storage.ci.test.ts packages/consensus/raft-log/test/describe-raft-log.ci.test.ts
      - name: Pack
        if: ${{ !cancelled() }}
        run: npm run package
      - name: Install the command, as the paths for machines and for etcd do
        if: ${{ !cancelled() }}
        run: |
          npm install --global ./dist/lattice-cli-*.tgz
          printf 'store create --root\nput hello world\nget hello\n' | lattice --embedded --data ../data | grep -x world
      - name: Create, test and build an app
        if: ${{ !cancelled() }}
        run: |
          npx --yes "file:$(echo ./dist/lattice-create-*.tgz)" ../my-app
          cd ../my-app
          npm test
          npm run build
