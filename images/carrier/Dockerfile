# Puts the user's build of Mesos where image: apache has a release's library. An upgrade copies that folder into running
# containers, and a container that is created anew from this image is like those.
ARG BASE
ARG BUILD
FROM ${BUILD} AS build
COPY collect.sh /opt/mesos-matrix/collect.sh
RUN bash /opt/mesos-matrix/collect.sh /collected

FROM ${BASE} AS relocated
COPY packages.sh /tmp/
RUN bash -ec 'source /tmp/packages.sh; update_lists; download patchelf; unpack / patchelf'
COPY relocate.sh /tmp/
COPY --from=build /collected /collected
RUN bash /tmp/relocate.sh /collected

FROM ${BASE}
COPY --from=relocated /collected /usr/lib/mesos/original
