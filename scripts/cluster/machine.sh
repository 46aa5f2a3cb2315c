#!/usr/bin/env bash
# The first process of machine 1 or 2. control-plane.sh starts it, in namespaces of its own.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
[ $$ = 1 ] || fail 'use cluster.sh'
name=machine-$1 address=198.18.0.1$1 neighbour=$((3 - $1))
mkdir -p "$state/$name"/{lib,log,cni}
cd "$state/$name"

hostname "$name"
echo 1 >/proc/sys/net/ipv4/ip_forward
ip -batch - <<END
link set lo up
link set eth0 up
address add $address/24 dev eth0
route add 198.18.$neighbour.0/24 via 198.18.0.1$neighbour
route add $services dev eth0
END

# It must see its own interfaces and cgroups, and write only to folders of its own.
umount --lazy /sys
mount -t sysfs sysfs /sys
for folder in /sys/fs/cgroup /run; do mount -t tmpfs tmpfs $folder; done
for entry in $(hierarchies); do mount --mkdir -t cgroup -o "${entry%%:*}" cgroup "/sys/fs/cgroup/${entry%%:*}"; done
for folder in lib log; do mount --bind $folder /var/$folder; done
mount --make-rshared /

# The kubelet insists on these, and they have no namespaces. So it is shown plain files, and the real ones stay.
while read -r setting value; do
  echo "$value" >"/run/$setting"
  mount --bind "/run/$setting" "/proc/sys/${setting//.//}"
done <<END
kernel.keys.root_maxbytes 25000000
kernel.keys.root_maxkeys 1000000
kernel.panic 10
kernel.panic_on_oops 1
vm.overcommit_memory 1
vm.panic_on_oom 0
END

cat >cni/pods.conf <<END
{ "cniVersion": "1.0.0", "name": "pods", "type": "ptp",
  "ipam": { "type": "host-local", "subnet": "198.18.$1.0/24", "routes": [{ "dst": "198.18.0.0/15" }] } }
END
# To lower an OOM score needs CAP_SYS_RESOURCE, which root may lack in a sandbox. So none of the three programs does.
cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]

[plugins."io.containerd.grpc.v1.cri"]
restrict_oom_score_adj = true
sandbox_image = "localhost/seamproof-agent:1"
cni.bin_dir = "/usr/lib/cni"
cni.conf_dir = "$PWD/cni"
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [$api]
clusterDomain: cluster.local
evictionHard: { memory.available: 100Mi }
failSwapOn: false
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
oomScoreAdj: 0
protectKernelDefaults: true
resolvConf: ""
volumePluginDir: /run/plugins
END

daemon containerd --config containerd.toml
wait_for test -S /run/containerd/containerd.sock
ctr --namespace k8s.io images import "$state/images.tar"
wait_for kubectl get --raw /readyz
daemon kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --node-ip "$address"
wait_for kubectl get node "$name"
daemon kube-proxy --kubeconfig "$KUBECONFIG" --oom-score-adj 0 --proxy-mode nftables --conntrack-max-per-core 0
wait
