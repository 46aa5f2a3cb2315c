# All that `--driver kubernetes` needs. It lets its user run commands in every pod, so bind it only in a test namespace:
#   kubectl --namespace test apply --filename kubernetes-role.yaml
#   kubectl --namespace test create rolebinding seamproof --role seamproof --serviceaccount test:ci
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: seamproof }
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list, watch] }
  - { apiGroups: [""], resources: [services], verbs: [list] }
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create] }
  - { apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [patch] }
  # Only for the fault `restart`.
  - { apiGroups: [""], resources: [pods], verbs: [delete] }
