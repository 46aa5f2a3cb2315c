#!/usr/bin/env bash
# Shows the bug of REPORT.md with no harness, on a PostgreSQL and a Redis of its own. Run install.sh first.
set -euo pipefail
cd "$(dirname "$0")"
source ../runner/postgresql.sh
PORT=$(free_port) REDIS_PORT=$(free_port) installed/conda/bin/node reproduce.mjs "$scratch"
