# The README's two commands and the first step of each path, on each system.
# docs/run/systems.md says what is known without this.
name: verify

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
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
        run: node node_modules/vitest/vitest.mjs run packages/proof/testkit/test/lmdb-storage.test.ts packages/consensus/raft-log/test/describe-raft-log.test.ts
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
