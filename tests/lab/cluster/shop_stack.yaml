# A web service with a database, a secret from AWS, a migration and a nightly job.
x-psql: &psql
  image: ${POSTGRES_IMAGE:-postgres:17}
  entrypoint: [sh, -c, 'PGPASSWORD=$$(cat /run/secrets/db) exec psql -h db -U postgres -v ON_ERROR_STOP=1 "$$@"', psql]
  secrets: [db]

services:
  db:
    image: ${POSTGRES_IMAGE:-postgres:17}
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db}
    secrets: [db]
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: {test: pg_isready -h 127.0.0.1 -U postgres, interval: 3s, start_period: 10m}
    deploy: {endpoint_mode: dnsrr}

  migrate:
    <<: *psql
    command: [--single-transaction, --file=/schema.sql]
    configs: [{source: schema, target: /schema.sql}]
    depends_on:
      db: {condition: service_healthy}

  web:
    image: ${WEB_IMAGE:-busybox:stable}
    command: [sh, -c, "echo release ${RELEASE:?} >/tmp/index.html; exec httpd -f -p 8000 -h /tmp"]
    init: true
    depends_on:
      migrate: {condition: service_completed_successfully}

  cleanup:
    <<: *psql
    command: [-c, "DELETE FROM carts WHERE created < now() - interval '30 days'"]
    deploy:
      mode: replicated-job
      labels: {quorate.job.schedule: "0 3 * * *"}

secrets:
  db:
    labels: {quorate.source: "secretsmanager:shop/db#password"}
configs:
  schema: {file: schema.sql}
volumes:
  data: {driver: quorate-ebs, driver_opts: {size: 1}}
