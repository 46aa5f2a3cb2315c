apiVersion: v1
kind: ConfigMap
metadata: { name: schema }
data:
  schema.sql: {{ required "add --set-file schema=schema.sql" .Values.schema | quote }}
---
apiVersion: v1
kind: Secret
metadata: { name: settings }
stringData:
  POSTGRES_USER: shop
  POSTGRES_PASSWORD: secret
  PGDATA: /var/lib/postgresql/data/shop
  DATABASE_URL: postgres://shop:secret@db/shop
  BROKER_URL: amqp://guest:guest@broker
  PAYMENTS_URL: http://payments:8001
{{- with .Values }}
{{- include "workload" (dict "name" "db" "image" .images.db "port" 5432 "data" "/var/lib/postgresql/data") }}
{{- include "workload" (dict "name" "broker" "image" .images.broker "port" 5672 "data" "/var/lib/rabbitmq") }}
{{- $service := dict "image" .images.services "safeguards" .safeguards }}
{{- include "workload" (merge (dict "name" "api" "port" 8000) $service) }}
{{- include "workload" (merge (dict "name" "payments" "port" 8001) $service) }}
{{- include "workload" (merge (dict "name" "invoices") $service) }}
{{- end }}
