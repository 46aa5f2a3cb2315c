#!/usr/bin/env bash
# Installs pg-boss in installed/, with copies of the scripts that import it.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
mkdir -p installed
cp api.mjs queue.mjs worker.mjs installed
npm install --prefix installed --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact \
  pg-boss@12.38.1 pg@8.23.1
