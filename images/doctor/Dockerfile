# The test image that `mesos-matrix doctor` builds and runs. TOKEN changes every time, so the RUN step is never cached.
ARG BASE
FROM ${BASE}
ARG TOKEN
COPY serve.pl /serve.pl
RUN echo "${TOKEN}" >/token
ENTRYPOINT ["perl", "/serve.pl"]
