images:
  services: localhost/order-service:1 # built from ../Dockerfile
  db: postgres:15
  broker: rabbitmq:3
# The defaults are the sound set-up. "off" switches one safeguard off.
safeguards: { OUTBOX: "on", PAYMENT_KEYS: "on", EVENT_IDS: "on" }
