# An ordinary Compose file, which `docker compose up` can run against any Mesos. from-compose.yaml runs it in every cell.
services:
  db:
    build: ./db
    ports: ["127.0.0.1:5432:5432"]
    volumes: ["rows:/data"]
    healthcheck:
      test: pg_isready --host localhost
  scheduler:
    build: ./scheduler
    restart: on-failure
    ports: ["127.0.0.1:8080:8080"]
    environment:
      MESOS_MATRIX_MASTERS: ${MESOS_MATRIX_MASTERS:-mesos.example.com:5050}
      # The scheduler passes these on to its tasks, which do not know the name `db`.
      PGHOST: ${MESOS_MATRIX_DB_HOST:-db}
      PGPORT: ${MESOS_MATRIX_DB_PORT:-5432}
      PGUSER: postgres
    depends_on:
      db: { condition: service_healthy }
    healthcheck:
      test: [CMD, bash, /app/healthy.sh]

volumes:
  rows:
