name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # A test installs the package from this repository's git URL.
          fetch-depth: 0
          persist-credentials: false
      # Real nodes need root. The runner's Node.js only installs the pinned one.
      - name: Run all checks and tests
        run: |
          sudo chown -R root:root .
          sudo env "PATH=$PATH" .ci/run ${{ github.event_name == 'schedule' && '--long' || '' }}
