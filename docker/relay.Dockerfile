# The image in which relays run, beside the services of a compose project, and the agents in pods of Kubernetes.
# It needs only `node`, `nft`, `ip`, `ss` and, for pods, `perl`, which every Debian has.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
USER root
RUN if ! command -v nft >/dev/null || ! command -v ip >/dev/null; then \
      if command -v apk >/dev/null; then apk add --no-cache nftables iproute2 perl; \
      else apt-get update && apt-get install -y --no-install-recommends nftables iproute2 && rm -rf /var/lib/apt/lists/*; fi; \
    fi
HEALTHCHECK NONE
ENTRYPOINT []
CMD ["sleep", "2147483647"]
