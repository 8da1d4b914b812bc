# An application whose PostgreSQL database survives the loss of its node. See README.md.
version: "3.8"

services:
  db:
    image: ${POSTGRES_IMAGE:-postgres:17}
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres-password
    secrets: [postgres-password]
    volumes:
      # Keep the data and the write-ahead log on one volume, because each snapshot covers one volume.
      - data:/var/lib/postgresql/data
    healthcheck:
      test: [CMD, pg_isready, --quiet, --host=127.0.0.1, --username=postgres]
      interval: 3s
      # Crash recovery can take minutes.
      start_period: 10m
    stop_grace_period: 1m
    deploy:
      endpoint_mode: dnsrr
      restart_policy: { delay: 1s }

  ledger:
    image: ${POSTGRES_IMAGE:-postgres:17}
    entrypoint: [sh, /ledger.sh]
    init: true
    environment:
      PGHOST: db
      PGUSER: postgres
      PGCONNECT_TIMEOUT: "3"
    secrets: [postgres-password]
    configs:
      - { source: ledger, target: /ledger.sh }
    deploy:
      endpoint_mode: dnsrr
      update_config: { order: start-first }
      # The image declares a volume that a client does not use.
      labels: { quorate.volumes.disposable: "true" }

volumes:
  data:
    driver: quorate-ebs
    driver_opts:
      size: ${DB_SIZE:-20}

configs:
  ledger:
    file: ./ledger.sh

secrets:
  postgres-password:
    external: true
