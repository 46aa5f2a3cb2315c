#!/usr/bin/env bash
# A Kubernetes cluster of two machines for the tests, made of packages. It needs root, Debian, micromamba and cgroups
# v1.
#   up      installs what is missing, and starts it
#   path    prints the folder with a kubectl and a helm that reach it; nothing else does, and it has no route out
#   down    ends all its processes
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

install() {
  local missing=() package
  for package in containerd runc containernetworking-plugins etcd-server busybox-static nftables iproute2 openssl \
    postgresql rabbitmq-server python3-pika python3-psycopg2; do
    dpkg -s "$package" &>/dev/null || missing+=("$package")
  done
  if [ ${#missing[@]} -gt 0 ]; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
  fi
  [ -x "$tools/kubelet" ] || micromamba create --quiet --yes --prefix "$home/tools" --channel conda-forge \
    kubernetes-{server,node,client}=1.34.3 kubernetes-helm coredns
}

# Every process of the cluster is in its cgroup, or ends with one that is.
processes() { find /sys/fs/cgroup/pids -path "*/$cgroup/cgroup.procs" -exec cat {} +; }

down() {
  processes | xargs --no-run-if-empty kill -KILL 2>/dev/null || true
  wait_for find /sys/fs/cgroup -depth -type d -regex ".*/$cgroup\(/.*\)?" -delete
}

up() {
  [ -d /sys/fs/cgroup/pids ] || fail 'it needs cgroups v1'
  [ -z "$(processes)" ] || fail 'it runs already'
  down
  install
  rm -rf "$state"
  mkdir -p "$state/bin"
  "$scripts/images.sh"
  (
    join_cgroup "$cgroup"
    exec setsid unshare --net --pid --fork --kill-child --mount-proc "$scripts/control-plane.sh"
  ) &>"$state/cluster.log" </dev/null &
  for program in kubectl helm; do
    printf '#!/bin/sh\nKUBECONFIG=%q KUBECACHEDIR=%q exec nsenter --target %d --net %q "$@"\n' \
      "$KUBECONFIG" "$KUBECACHEDIR" $! "$tools/$program" >"$state/bin/$program"
    chmod +x "$state/bin/$program"
  done
  wait_for grep -q 'current-context: test' "$KUBECONFIG"
  wait_for "$state/bin/kubectl" wait --for condition=Ready node/machine-1 node/machine-2
  wait_for "$state/bin/kubectl" get serviceaccount default
}

case ${1:-} in
  up | down) "$1" ;;
  path) [ -n "$(processes)" ] && echo "$state/bin" ;;
  *) fail 'expected up, path or down' ;;
esac
