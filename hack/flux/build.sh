#!/usr/bin/env bash
# build.sh DIR: builds Flux's source-controller, at the version that go.mod pins, into DIR.
set -euo pipefail
mkdir -p "$1"
out=$(cd "$1" && pwd)
cd "$(dirname "$0")"

# Only tests and demos run this program. Leaving out optimisation and debug information shortens its build.
CGO_ENABLED=0 go build -gcflags 'all=-N -l -dwarf=false' -gcflags 'std=' -ldflags '-s -w' \
  -o "$out/source-controller" github.com/fluxcd/source-controller
