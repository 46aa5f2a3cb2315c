{{/* One pod, and a Service if it has a port. With `data` it is a StatefulSet, whose data last as long as its pod. */}}
{{- define "workload" }}
---
apiVersion: apps/v1
kind: {{ if .data }}StatefulSet{{ else }}Deployment{{ end }}
metadata: { name: {{ .name }} }
spec:
  {{- if .data }}
  serviceName: {{ .name }}
  {{- end }}
  selector: { matchLabels: { app: {{ .name }} } }
  template:
    metadata: { labels: { app: {{ .name }} } }
    spec:
      terminationGracePeriodSeconds: 2
      securityContext: { runAsNonRoot: true, runAsUser: 999, seccompProfile: { type: RuntimeDefault } }
      volumes: [{ name: data, emptyDir: {} }, { name: schema, configMap: { name: schema } }]
      containers:
        - name: {{ .name }}
          image: {{ .image }}
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          envFrom: [{ secretRef: { name: settings } }]
          {{- if .data }}
          volumeMounts:
            - { name: data, mountPath: {{ .data }} }
            - { name: schema, mountPath: /docker-entrypoint-initdb.d }
          {{- else }}
          command: [/usr/bin/python3, -uB, {{ .name }}.py]
          env:
            {{- range $name, $value := .safeguards }}
            - { name: {{ $name }}, value: {{ quote $value }} }
            {{- end }}
          {{- end }}
          {{- if .port }}
          readinessProbe: { tcpSocket: { port: {{ .port }} }, periodSeconds: 2 }
---
apiVersion: v1
kind: Service
metadata: { name: {{ .name }} }
spec: { selector: { app: {{ .name }} }, ports: [{ port: {{ .port }} }] }
          {{- end }}
{{- end }}
