# mesos-matrix sets this argument to the Debian image that it builds its own images on.
ARG MESOS_MATRIX_DEBIAN=debian:bookworm-slim
FROM ${MESOS_MATRIX_DEBIAN}
RUN apt-get -qq update && apt-get -qq install --no-install-recommends libpq5
RUN apt-get -qq install --no-install-recommends python3 python3-psycopg2
COPY *.py healthy.sh /app/
USER nobody
CMD ["python3", "-u", "/app/scheduler.py"]
