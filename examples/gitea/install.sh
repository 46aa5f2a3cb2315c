#!/usr/bin/env bash
# Installs Gitea in installed/. Needs micromamba.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
[ -x installed/conda/bin/gitea ] || micromamba create -q -y -p "$PWD/installed/conda" -c conda-forge gitea=1.25.5
installed/conda/bin/gitea --version
