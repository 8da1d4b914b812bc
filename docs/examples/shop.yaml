version: "3.8"
services:
  web:
    image: shop/web
    deploy:
      replicas: 12
      resources: {reservations: {cpus: "0.25", memory: 512M}}
  search:
    image: shop/search
    deploy:
      replicas: 2
      placement: {max_replicas_per_node: 1}
      resources: {reservations: {cpus: "0.5", memory: 1.5G}}
  logs:
    image: shop/logs
    deploy:
      mode: global
      resources: {reservations: {memory: 128M}}
