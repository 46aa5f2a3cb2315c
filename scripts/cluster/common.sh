# shellcheck shell=bash
# Addresses are from the range for benchmarks. Machine N is 198.18.0.1N, and its pods are in 198.18.N.0/24.
readonly api=198.18.0.1 services=198.19.0.0/16 cgroup=seamproof-cluster
scripts=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
home=${CLUSTER_DIR:-/var/tmp/seamproof-cluster}
state=$home/state tools=$home/tools/bin
export PATH=$tools:$PATH KUBECONFIG=$state/kubeconfig KUBECACHEDIR=$state/cache

fail() {
  echo "cluster: $1" >&2
  exit 1
}

# Its log is in the working directory.
daemon() { "$@" &>"$1.log" & }

wait_for() {
  local began=$SECONDS
  until "$@" &>/dev/null; do
    [ $((SECONDS - began)) -lt 180 ] || fail "this never worked: $*; see the logs in $state"
    sleep 0.5
  done
}

# Prints `controller:path` for each hierarchy of this process.
hierarchies() { sed -nE 's/^[0-9]+:([a-z_,]+:)/\1/p' /proc/self/cgroup; }

# A child of the present cgroup, whose limits go on to hold.
join_cgroup() {
  local entry parent
  for entry in $(hierarchies); do
    parent=/sys/fs/cgroup/${entry/:/}
    mkdir "$parent/$1"
    [[ $entry != cpuset:* ]] || cp "$parent"/cpuset.{cpus,mems} "$parent/$1"
    echo 0 >"$parent/$1/cgroup.procs"
  done
}
