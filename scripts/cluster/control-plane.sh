#!/usr/bin/env bash
# The first process in the cluster's own namespaces. cluster.sh starts it.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
[ $$ = 1 ] || fail 'use cluster.sh'
cd "$state"

mount -t tmpfs tmpfs /run
mount --bind /dev/null /etc/resolv.conf
ip -batch - <<END
link set lo up
link add switch up type bridge
address add $api/24 dev switch
END

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext "subjectAltName=IP:$api" -keyout tls.key -out tls.crt
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens
cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{ name: test, cluster: { server: "https://$api:6443", certificate-authority: "$state/tls.crt" } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
END
chmod 600 "$KUBECONFIG" tokens

daemon etcd --data-dir /run/etcd
daemon kube-apiserver --advertise-address "$api" --etcd-servers http://127.0.0.1:2379 \
  --service-cluster-ip-range "$services" --kubelet-preferred-address-types InternalIP \
  --authorization-mode RBAC --token-auth-file tokens --tls-cert-file tls.crt --tls-private-key-file tls.key \
  --service-account-issuer test --service-account-key-file tls.crt --service-account-signing-key-file tls.key

for number in 1 2; do
  name=machine-$number
  ip netns add $name
  ip link add $name up master switch type veth peer name eth0 netns $name
  ip route add "198.18.$number.0/24" via "198.18.0.1$number"
  (
    join_cgroup $name
    exec nsenter --net=/run/netns/$name unshare --uts --ipc --cgroup --pid --fork --mount-proc "$scripts/machine.sh" $number
  ) &
done

wait_for kubectl get --raw /readyz
alone=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
daemon kube-scheduler "${alone[@]}"
daemon kube-controller-manager "${alone[@]}" --root-ca-file tls.crt --service-account-private-key-file tls.key \
  --flex-volume-plugin-dir /run/plugins
cat >Corefile <<END
. {
  bind $api
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG test
  }
}
END
daemon coredns
wait
