#!/usr/bin/env bash
# Installs the programs that tests need, as root on Debian. What is there already is left alone. A test that still lacks
# a program says so.
# Try it: scripts/install-programs.sh         for .ci/run
#         scripts/install-programs.sh deep    for npm run test:deep, which puts /opt/seamproof-tests/bin on its PATH
set -euo pipefail
cd "$(dirname "$0")/.."

# Outside of any home, because nodes run as nobody.
readonly prefix=/opt/seamproof-tests

# Debian's packages, after the programs of which one shows that they are there.
readonly programs=(
  'chromium chromium-browser google-chrome: chromium fonts-liberation'
  'promtool: prometheus'
  'ps: procps'
  'xz: xz-utils'
  'python3: python3'
  'postgres: postgresql'
  'redis-server: redis-server'
  'rabbitmq-server: rabbitmq-server'
  'mariadbd: mariadb-server'
  'nats-server: nats-server'
  'etcd: etcd-server'
  'faketime: faketime'
  'nft: iproute2 nftables hostname util-linux'
  'sshd: openssh-server'
  'csh: csh'
  'pgbouncer: pgbouncer'
  'docker dockerd: docker.io iptables curl'
  'debootstrap: debootstrap'
  'go micromamba: golang-go'
)
readonly deep_programs=('curl: curl' 'java: default-jre-headless' 'mvn: maven')
readonly deep_libraries=(python3-venv python3-pika python3-psycopg python3-psycopg2 python3-pymysql)
readonly deep_modules=(boto3 confluent-kafka nats-py pymongo pytest redis stripe)
readonly deep_packages=(@aws-sdk/client-s3 @aws-sdk/lib-storage @aws-sdk/s3-request-presigner newman)

has_one_of() {
  local program
  for program in "$@"; do
    if command -v "$program" || ls /usr/lib/postgresql/*/bin/"$program"; then return 0; fi
  done >/dev/null 2>&1
  return 1
}

packages_for_missing() {
  local entry
  for entry in "$@"; do
    # shellcheck disable=SC2086 # several programs are several words
    has_one_of ${entry%:*} || echo "${entry#*:}"
  done
}

missing_packages() {
  local package
  for package in "$@"; do
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || echo "$package"
  done
}

# All in one call, because each call of apt reads its lists and runs its triggers again.
from_debian() {
  [ "$#" -gt 0 ] || return 0
  # Packages would start their servers as services. Tests start them themselves.
  if [ ! -e /usr/sbin/policy-rc.d ]; then
    trap 'rm -f /usr/sbin/policy-rc.d' EXIT
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
  fi
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# For a program that Debian lacks. Only it is linked, because its environment has an OpenSSL and a Perl of its own.
from_conda_forge() {
  local package="$1" program="$2"
  if [ -x "$prefix/bin/$program" ] || ! has_one_of micromamba; then return 0; fi
  micromamba create --quiet --yes --prefix "$prefix/$package" --channel conda-forge "$package"
  ln -s "$prefix/$package/bin/$program" "$prefix/bin/$program"
}

# Neither Debian 12 nor conda-forge has it. Without optimisation, it builds in a few minutes.
hurl_from_source() {
  if [ -x "$prefix/bin/hurl" ] || ! has_one_of cargo; then return 0; fi
  # shellcheck disable=SC2046 # several packages are several words
  from_debian $(missing_packages libclang-dev libcurl4-openssl-dev libssl-dev libxml2-dev pkg-config)
  CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_LTO=false cargo install --quiet --locked --root "$prefix" hurl
}

# Not linked, because the other tests use Debian's version.
old_postgresql() {
  local version="$1"
  if [ -x "$prefix/postgresql-$version/bin/postgres" ] || ! has_one_of micromamba; then return 0; fi
  micromamba create --quiet --yes --prefix "$prefix/postgresql-$version" --channel conda-forge "postgresql=$version"
}

if [ "$(id -u)" -ne 0 ] || ! has_one_of apt-get; then
  echo 'Nothing is installed, because that needs root and Debian.'
  exit 0
fi
umask 022
has_one_of micromamba ||
  echo "Debian 12 lacks Go 1.27 and Docker's compose plugin. Install them, or micromamba, with which CI gets them itself."

if [ "${1:-}" != deep ]; then
  # shellcheck disable=SC2046 # several packages are several words
  from_debian $(packages_for_missing "${programs[@]}")
  exit 0
fi

# shellcheck disable=SC2046 # several packages are several words
from_debian $(packages_for_missing "${programs[@]}" "${deep_programs[@]}") $(missing_packages "${deep_libraries[@]}")
[ -x "$prefix/bin/pip" ] || /usr/bin/python3 -m venv --system-site-packages "$prefix"
"$prefix/bin/pip" install --quiet --disable-pip-version-check "${deep_modules[@]}"
[ -d "$prefix/node_modules/newman" ] || npm install --silent --ignore-scripts --prefix "$prefix" "${deep_packages[@]}"
ln -sf "$prefix/node_modules/.bin/newman" "$prefix/bin/newman"
from_conda_forge actionlint actionlint
from_conda_forge k6 k6
from_conda_forge seaweedfs weed
from_conda_forge mongodb mongod
from_conda_forge mysql-server mysqld
hurl_from_source
old_postgresql 10
old_postgresql 11
[ -d examples/kafka/installed ] || (cd examples/kafka && sh -c "$(node -p "require('./setups.json').fetch")")
