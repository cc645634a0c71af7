# yaml-language-server: $schema=../../schema/matrix.json
# Tests a scheduler that ships as an image and keeps its state in PostgreSQL. Each cell gets both containers.
# Run from the repository root: bin/mesos-matrix run examples/containers/matrix.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: containers

cluster:
  mesos: { image: apache }
  agents: [{ resources: "cpus:1;mem:512" }]
  containers:
    db:
      build: ./db
      ports: ["5432"]
      volumes: ["rows:/data"]
      healthcheck:
        test: pg_isready --host localhost
    scheduler:
      build: ./scheduler
      ports: ["8080"]
      environment:
        PGHOST: ${MESOS_MATRIX_DB_HOST}
        PGPORT: ${MESOS_MATRIX_DB_PORT}
        PGUSER: postgres
      depends_on:
        db: { condition: service_healthy }
      healthcheck:
        test: [CMD, bash, /app/healthy.sh]

axes:
  mesos: ["1.4.3", "1.11.0"]

test:
  command: [node, examples/containers/test.js]
  timeout: 2m
