# HTTP ingress: INGRESS_BACKEND=STACK_SERVICE quorate cluster deploy ingress examples/ingress/compose.yaml
version: "3.8"
services:
  # Runs on every schedulable node. Host mode preserves the client address.
  proxy:
    image: ${INGRESS_IMAGE:-haproxy:3.0}
    command: [haproxy, -W, -db, -f, /etc/haproxy/common.cfg, -f, /etc/haproxy/proxy.cfg, -f, /etc/haproxy/routes.cfg]
    user: "65534:65534"
    # The health service finds its node's proxy by resolving this hostname.
    hostname: "proxy-{{.Node.ID}}"
    environment:
      # Use the service's full name. A short one, such as web, matches that service of every stack on `edge`.
      BACKEND: ${INGRESS_BACKEND:-web}
      BACKEND_PORT: ${INGRESS_BACKEND_PORT:-8080}
      PROXY_FROM: ${INGRESS_PROXY_FROM:-}
      SCHEME: ${INGRESS_SCHEME:-http}
      LINGER: ${INGRESS_LINGER:-45s}
    configs:
      - {source: common, target: /etc/haproxy/common.cfg}
      - {source: proxy, target: /etc/haproxy/proxy.cfg}
      - {source: routes, target: /etc/haproxy/routes.cfg}
    ports:
      - target: 8080
        published: ${INGRESS_PORT:-80}
        mode: host
    networks: [edge]
    stop_signal: SIGUSR1
    stop_grace_period: 90s
    deploy:
      mode: global
      endpoint_mode: dnsrr
      # Only one task can bind the host port. The delay lets each target become healthy before the next update.
      update_config:
        parallelism: 1
        order: stop-first
        delay: ${INGRESS_UPDATE_DELAY:-60s}
      restart_policy: {delay: 1s}

  # Serves load balancer health checks. The steward stops it before a drain by removing the node label.
  health:
    image: ${INGRESS_IMAGE:-haproxy:3.0}
    command: [haproxy, -W, -db, -f, /etc/haproxy/common.cfg, -f, /etc/haproxy/health.cfg]
    user: "65534:65534"
    environment:
      PROXY: "proxy-{{.Node.ID}}"
    configs:
      - {source: common, target: /etc/haproxy/common.cfg}
      - {source: health, target: /etc/haproxy/health.cfg}
    ports:
      - {target: 8404, published: 8404, mode: host}
      - {target: 8405, published: 8405, mode: host}
    networks: [edge]
    # The official image's default, SIGUSR1, would wait for open connections.
    stop_signal: SIGTERM
    deploy:
      mode: global
      endpoint_mode: dnsrr
      placement:
        constraints: [node.labels.quorate.ingress==in]
      update_config:
        parallelism: 1
        order: stop-first
        delay: ${INGRESS_UPDATE_DELAY:-60s}
      restart_policy: {delay: 1s}

networks:
  edge:
    name: edge

# Swarm configs are immutable. After editing a file, deploy with --content-names or a new INGRESS_REVISION.
configs:
  common:
    file: common.cfg
    name: ingress-common-v3-${INGRESS_REVISION:-1}
  proxy:
    file: proxy.cfg
    name: ingress-proxy-v5-${INGRESS_REVISION:-1}
  routes:
    file: ${INGRESS_ROUTES:-routes.cfg}
    name: ingress-routes-v2-${INGRESS_REVISION:-1}
  health:
    file: health.cfg
    name: ingress-health-v2-${INGRESS_REVISION:-1}
