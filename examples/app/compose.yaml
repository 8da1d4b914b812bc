services:
  web:
    build: .
    ports: ["8000:8000"]
    environment:
      GREETING: ${GREETING:-Hello}
      PGHOST: db
      PGUSER: shop
      PGPASSWORD: ${DB_PASSWORD:?}
    volumes: ["uploads:/app/uploads"]
    depends_on:
      db: {condition: service_healthy}

  db:
    image: postgres:17
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD:?}
    volumes:
      - data:/var/lib/postgresql/data
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U shop
      interval: 5s
      start_period: 1m

volumes:
  data:
  uploads:
