#!/usr/bin/env bash
# Shows the bugs of REPORT.md with no harness, on a PostgreSQL of its own. Run install.sh first.
set -euo pipefail
cd "$(dirname "$0")"
source ../runner/postgresql.sh
psql -q -v ON_ERROR_STOP=1 -f installed/seed.sql >/dev/null
NODE_PATH=installed/node_modules VENDURE_DISABLE_TELEMETRY=true PORT=$(free_port) installed/conda/bin/node reproduce.cjs
