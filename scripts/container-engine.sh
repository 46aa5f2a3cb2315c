#!/usr/bin/env bash
# Sets up a container engine and an image with Node.js, for example on a new machine or in CI. It needs no image
# registry.
# Try it: scripts/container-engine.sh up && npx harness test --driver docker --nemesis pause-leader; scripts/container-engine.sh down
#
#   up     installs (from Debian's packages) and starts an engine unless one is running, adds the compose plugin
#          (from conda-forge, if micromamba is there), and makes the base image
#   base   makes only the base image: a minimal Debian with this machine's own Node.js
#   down   stops the engine if `up` started it; images stay, so that the next `up` is fast
set -euo pipefail

readonly base_image=seamproof-base:latest
readonly socket=/var/run/docker.sock
readonly state=/run/seamproof-engine
# These addresses are reserved for benchmarks (RFC 2544). Docker's default addresses may belong to real machines in this
# network.
readonly bridge_address=198.18.0.1/24
readonly network_pool=base=198.19.0.0/16,size=24
readonly start_within_seconds=30
readonly compose_version=5.5.1
readonly compose_prefix=/opt/seamproof-compose
readonly plugins=/usr/local/lib/docker/cli-plugins

fail() {
  printf 'container-engine: %s\n' "$1" >&2
  exit 1
}

answers() {
  curl --silent --fail --max-time 5 --unix-socket "$socket" http://engine/_ping >/dev/null 2>&1
}

install_packages() {
  local missing=()
  for pair in "$@"; do
    command -v "${pair%%:*}" >/dev/null || missing+=("${pair##*:}")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  [ "$(id -u)" -eq 0 ] || fail "needs ${missing[*]}; install them, or run this as root"
  command -v apt-get >/dev/null || fail "needs ${missing[*]}, and there is no apt-get to install them with"
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

start_engine() {
  answers && return 0
  install_packages dockerd:docker.io iptables:iptables curl:curl
  [ "$(id -u)" -eq 0 ] || fail "no engine answers at $socket; start one, or run this as root"
  # If the machine has a service manager, installing the package has started the engine already.
  answers && return 0
  mkdir -p "$state"
  # Packet filters forward the published ports. The userland proxy would need a process for each port, and slow down a
  # small machine.
  setsid dockerd --userland-proxy=false --bip "$bridge_address" --default-address-pool "$network_pool" --pidfile "$state/dockerd.pid" \
    >"$state/dockerd.log" 2>&1 </dev/null &
  local deadline=$((SECONDS + start_within_seconds))
  until answers; do
    if [ $SECONDS -ge $deadline ]; then
      tail -n 20 "$state/dockerd.log" >&2
      fail "dockerd did not answer within $start_within_seconds s; the end of its log is above"
    fi
    sleep 0.2
  done
}

# Debian 12 has only the old docker-compose in Python.
install_compose() {
  docker compose version >/dev/null 2>&1 && return 0
  if [ "$(id -u)" -ne 0 ] || ! command -v micromamba >/dev/null; then
    echo 'container-engine: `docker compose` is missing, which compose projects need; install the plugin' >&2
    return 0
  fi
  micromamba create --quiet --yes --prefix "$compose_prefix" --channel conda-forge "docker-compose=$compose_version"
  mkdir -p "$plugins"
  ln -sf "$compose_prefix/bin/docker-compose" "$plugins/"
}

has_base_image() {
  curl --silent --fail --unix-socket "$socket" "http://engine/images/$base_image/json" >/dev/null 2>&1
}

make_base_image() {
  has_base_image && return 0
  install_packages debootstrap:debootstrap curl:curl tar:tar
  [ "$(id -u)" -eq 0 ] || fail 'making the base image needs root (debootstrap does)'
  local mirror suite node
  node="$(readlink -f "$(command -v node)")" || fail 'there is no Node.js on this machine to copy into the image'
  # Use the package mirror that this machine uses itself.
  mirror="$(sed -n 's/^URIs: *//p; s/^deb \(\[[^]]*\] \)\?\(http[^ ]*\).*/\2/p' /etc/apt/sources.list.d/debian.sources /etc/apt/sources.list 2>/dev/null | head -n 1 || true)"
  suite="$(. /etc/os-release && echo "$VERSION_CODENAME")"
  root="$(mktemp -d)"
  trap 'rm -rf "$root" "$root.log"' EXIT
  chmod 755 "$root"
  debootstrap --variant=minbase --include=iptables,iproute2,nftables,ca-certificates,libatomic1 "$suite" "$root" "${mirror:-http://deb.debian.org/debian}" \
    >"$root.log" 2>&1 || { tail -n 20 "$root.log" >&2; fail 'debootstrap failed; the end of its log is above'; }
  install -m 755 "$node" "$root/usr/local/bin/node"
  chroot "$root" node --version >/dev/null || fail "this machine's node does not run in the image: it needs a library that a minimal Debian lacks"
  rm -rf "$root"/var/cache/apt/* "$root"/var/lib/apt/lists/* "$root"/usr/share/{doc,man,locale}
  tar -C "$root" -c . | curl --silent --show-error --fail --unix-socket "$socket" -X POST -H 'Content-Type: application/x-tar' -T - \
    "http://engine/images/create?fromSrc=-&repo=${base_image%%:*}&tag=${base_image##*:}" >/dev/null
  has_base_image || fail 'the engine did not take the base image'
}

stop_engine() {
  local pid
  [ -f "$state/dockerd.pid" ] || return 0
  pid="$(cat "$state/dockerd.pid")"
  kill "$pid" 2>/dev/null || return 0
  local deadline=$((SECONDS + start_within_seconds))
  while kill -0 "$pid" 2>/dev/null; do
    [ $SECONDS -lt $deadline ] || fail "dockerd (process $pid) does not end"
    sleep 0.2
  done
}

case "${1:-}" in
  up) start_engine && install_compose && make_base_image ;;
  base) answers || fail "no engine answers at $socket; \`$0 up\` starts one"; make_base_image ;;
  down) stop_engine ;;
  *) sed -n '2,9s/^# \{0,1\}//p' "$0"; exit 64 ;;
esac
