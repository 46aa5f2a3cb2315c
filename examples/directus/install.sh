#!/usr/bin/env bash
# Installs Directus and Node.js 24 in installed/. Needs micromamba.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
mkdir -p installed/uploads installed/extensions
[ -x installed/conda/bin/node ] || micromamba create -q -y -p "$PWD/installed/conda" -c conda-forge nodejs=24.16.0
export PATH=$PWD/installed/conda/bin:$PATH
# The package of isolated-vm 6 contains binaries for Node.js 24, whereas version 5 doesn't compile there.
echo '{ "private": true, "overrides": { "isolated-vm": "6.1.2" } }' >installed/package.json
npm install --prefix installed --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact \
  directus@12.3.1 pg@8.23.1
