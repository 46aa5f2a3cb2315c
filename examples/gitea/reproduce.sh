#!/usr/bin/env bash
# Shows the bug of REPORT.md with no harness, on a PostgreSQL and a Redis of its own. Run install.sh first.
set -euo pipefail
cd "$(dirname "$0")"
source ../runner/postgresql.sh
PATH=$PWD/installed/conda/bin:$PATH HOME=$scratch PORT=$(free_port) "${unprivileged[@]}" node reproduce.mjs "$scratch"
