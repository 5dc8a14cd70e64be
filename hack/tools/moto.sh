#!/usr/bin/env bash
# moto.sh DIR: installs the pinned AWS emulator into a Python venv at DIR, unless it is there already.
set -euo pipefail
venv=$1
pins=$(dirname "$0")/moto-requirements.txt

[ -z "${ATLANTIDE_TEST_AWS_ENDPOINT:-}" ] || exit 0
if [ -x "$venv/bin/python" ] && cmp -s "$pins" "$venv/requirements.txt"; then exit 0; fi

if ! python3 -c 'import sys; sys.exit(sys.version_info < (3, 11))'; then
  echo "moto needs python3 to be 3.11 or later; or run moto_server yourself and set ATLANTIDE_TEST_AWS_ENDPOINT" >&2
  exit 1
fi
rm -rf "$venv"
python3 -m venv "$venv"
"$venv/bin/pip" install --quiet --disable-pip-version-check --no-deps --no-compile --requirement "$pins"
cp "$pins" "$venv/requirements.txt" # last, so that an interrupted install is repeated
