# From the folder above: helm install shop ./chart --namespace shop --create-namespace --set-file schema=schema.sql
apiVersion: v2
name: order-service
description: The services of compose.yaml. They meet Pod Security `restricted`.
version: 1.0.0
