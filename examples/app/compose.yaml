services:
  web:
    build: .
    ports: ["8000:8000"]
    environment:
      GREETING: ${GREETING:-Hello}
      REDIS_HOST: redis
    depends_on:
      redis: {condition: service_healthy}

  redis:
    image: redis:7
    command: redis-server --appendonly yes --protected-mode no
    volumes: ["data:/data"]
    healthcheck:
      test: redis-cli ping | grep PONG
      interval: 5s

volumes:
  data:
