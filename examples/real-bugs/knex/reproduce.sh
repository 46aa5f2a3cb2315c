#!/usr/bin/env bash
# Shows the bug of REPORT.md with no harness, on a PostgreSQL of its own. Run ../build.sh first.
set -euo pipefail
cd "$(dirname "$0")"
source ../../runner/postgresql.sh
node reproduce.cjs
