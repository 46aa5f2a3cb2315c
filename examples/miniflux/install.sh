#!/usr/bin/env bash
# Builds Miniflux in installed/. Needs Go 1.26.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
GOBIN=$PWD/installed CGO_ENABLED=0 go install miniflux.app/v2@v2.3.5
