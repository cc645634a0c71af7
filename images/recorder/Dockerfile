# Captures a master's traffic from a container that shares its network namespace. The image holds only tcpdump, Perl
# and their libraries, because it is sent to ssh hosts.
ARG BASE
FROM ${BASE}
COPY collect.sh packages.sh /
RUN bash /collect.sh /collected

FROM scratch
COPY --from=0 /collected /
COPY record.pl /opt/mesos-matrix/
ENTRYPOINT ["/usr/bin/perl", "/opt/mesos-matrix/record.pl"]
