# Routing mesh override: every node accepts connections and forwards them to a few proxies.
#   quorate cluster deploy ingress examples/ingress/compose.yaml examples/ingress/mesh.yaml --allow host-network
# The guard needs the host network of every node, including managers that run tasks.
version: "3.8"
services:
  proxy:
    ports:
      - target: 8080
        published: ${INGRESS_PORT:-80}
        mode: ingress
    deploy:
      mode: replicated
      replicas: ${INGRESS_REPLICAS:-2}
      endpoint_mode: vip
      placement:
        preferences: [{spread: node.labels.quorate.zone}]
      update_config: {order: start-first}
  health:
    environment:
      PROXY: tasks.ingress_proxy

  # Blocks local containers, which the mesh would give the same trusted source address as the load balancer.
  guard:
    image: ${INGRESS_IMAGE:?the mesh needs an image with both HAProxy and nft, see examples/README.md}
    user: "0:0"
    stop_signal: SIGTERM
    command:
      - sh
      - -ec
      - |
        trap 'nft delete table inet quorate_ingress; exit' TERM
        nft --define port=${INGRESS_PORT:-80} --file /etc/guard.nft
        sleep infinity & wait
    configs:
      - {source: guard, target: /etc/guard.nft}
    cap_add: [NET_ADMIN]
    networks: [node]
    deploy:
      mode: global
      endpoint_mode: dnsrr
      restart_policy: {delay: 1s}

networks:
  node:
    name: host
    external: true

configs:
  guard:
    file: guard.nft
    name: ingress-guard-v2-${INGRESS_REVISION:-1}
