# The DNS server of tasks. It sends the cluster's names to Mesos-DNS, and all others where Docker would have sent them.
ARG BASE
FROM ${BASE}
RUN apt-get update -qq \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends dnsmasq-base \
  && apt-get clean \
  && rm -rf /var/lib/apt/lists/*
