# Runs the reference pipeline in containers, with Prometheus and Grafana, so that you can explore it.
# Try it: npm run build && docker compose --file docker/compose.yaml up --build --detach --wait
#
# Orders are at http://127.0.0.1:7201, Prometheus at http://127.0.0.1:9090, Grafana at http://127.0.0.1:3000 (without login).
# The harness doesn't need these containers: `harness test --driver docker` makes its own, with a proxy on every link. But it can test them:
# `harness test --driver docker --attach seamproof --nemesis pause,kill`.
name: seamproof

x-node: &node
  image: seamproof-pipeline
  build:
    context: ..
    dockerfile: docker/Dockerfile
    args:
      BASE: ${SEAMPROOF_DOCKER_BASE:-node:26-bookworm-slim}
      FILES: dist/target-pipeline/bundle.cjs
  networks: [pipeline]
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  # The nemesis `partition` needs this: the harness sets packet filters as root. The node's own user can't use it.
  cap_add: [NET_ADMIN]
  tmpfs: [/tmp, /run]
  mem_limit: 512m
  # This check starts no Node.js process, because ten of these every few seconds would keep a small machine busy.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8080
        && printf 'GET /health/ready HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
        && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 3s
    retries: 12

x-peers: &peers
  REPLICA_URLS: replica-1=http://replica-1:8080,replica-2=http://replica-2:8080,replica-3=http://replica-3:8080
  ORDER_URLS: order-1=http://order-1:8080,order-2=http://order-2:8080,order-3=http://order-3:8080
  PAYMENT_URLS: payment-1=http://payment-1:8080,payment-2=http://payment-2:8080
  INVENTORY_URLS: inventory-1=http://inventory-1:8080,inventory-2=http://inventory-2:8080

services:
  replica-1:
    <<: *node
    hostname: replica-1
    environment: { <<: *peers, NODE_NAME: replica-1, ROLE: replica }
    volumes: ["replica-1:/data"]
    ports: ["127.0.0.1:7101:8080"]

  replica-2:
    <<: *node
    hostname: replica-2
    environment: { <<: *peers, NODE_NAME: replica-2, ROLE: replica }
    volumes: ["replica-2:/data"]
    ports: ["127.0.0.1:7102:8080"]

  replica-3:
    <<: *node
    hostname: replica-3
    environment: { <<: *peers, NODE_NAME: replica-3, ROLE: replica }
    volumes: ["replica-3:/data"]
    ports: ["127.0.0.1:7103:8080"]

  order-1:
    <<: *node
    hostname: order-1
    environment: { <<: *peers, NODE_NAME: order-1, ROLE: order }
    volumes: ["order-1:/data"]
    ports: ["127.0.0.1:7201:8080"]

  order-2:
    <<: *node
    hostname: order-2
    environment: { <<: *peers, NODE_NAME: order-2, ROLE: order }
    volumes: ["order-2:/data"]
    ports: ["127.0.0.1:7202:8080"]

  order-3:
    <<: *node
    hostname: order-3
    environment: { <<: *peers, NODE_NAME: order-3, ROLE: order }
    volumes: ["order-3:/data"]
    ports: ["127.0.0.1:7203:8080"]

  payment-1:
    <<: *node
    hostname: payment-1
    environment: { <<: *peers, NODE_NAME: payment-1, ROLE: payment }
    volumes: ["payment-1:/data"]
    ports: ["127.0.0.1:7301:8080"]

  payment-2:
    <<: *node
    hostname: payment-2
    environment: { <<: *peers, NODE_NAME: payment-2, ROLE: payment }
    volumes: ["payment-2:/data"]
    ports: ["127.0.0.1:7302:8080"]

  inventory-1:
    <<: *node
    hostname: inventory-1
    environment: { <<: *peers, NODE_NAME: inventory-1, ROLE: inventory }
    volumes: ["inventory-1:/data"]
    ports: ["127.0.0.1:7401:8080"]

  inventory-2:
    <<: *node
    hostname: inventory-2
    environment: { <<: *peers, NODE_NAME: inventory-2, ROLE: inventory }
    volumes: ["inventory-2:/data"]
    ports: ["127.0.0.1:7402:8080"]

  prometheus:
    image: prom/prometheus:v2.55.1
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.retention.time=2d"]
    volumes:
      - ./prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts.yml:/etc/prometheus/alerts.yml:ro
    networks: [pipeline]
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:11.3.1
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/seam-signals.json
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro
      - ./grafana/dashboards:/var/lib/grafana/dashboards:ro
    networks: [pipeline]
    ports: ["127.0.0.1:3000:3000"]
    depends_on: [prometheus]

networks:
  pipeline: {}

volumes:
  replica-1: {}
  replica-2: {}
  replica-3: {}
  order-1: {}
  order-2: {}
  order-3: {}
  payment-1: {}
  payment-2: {}
  inventory-1: {}
  inventory-2: {}
