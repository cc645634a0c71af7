# PostgreSQL from Debian's packages, so that the example needs no registry. With one, write image: postgres:16 instead.
# mesos-matrix sets this argument to the Debian image that it builds its own images on.
ARG MESOS_MATRIX_DEBIAN=debian:bookworm-slim
FROM ${MESOS_MATRIX_DEBIAN}
RUN apt-get -qq update && apt-get -qq install --no-install-recommends libpq5
# Unpack the server, because installing it would also bring LLVM and Perl.
RUN cd /tmp && apt-get -qq download postgresql-15 postgresql-client-15 libicu72 libxml2 libreadline8 \
    && for package in *.deb; do dpkg-deb --fsys-tarfile "$package" \
       | tar -x -C / --keep-directory-symlink --exclude=bitcode --exclude=./usr/share/locale; done \
    && rm *.deb && useradd postgres && install -d -o postgres /data /run/postgresql
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/data
USER postgres
# Docker copies this empty database into each new volume. It needs no password, because only the cluster can reach it.
RUN initdb --no-sync --wal-segsize=1 --auth=trust --encoding=UTF8 && echo "host all all all trust" >> /data/pg_hba.conf
CMD ["postgres", "-c", "listen_addresses=*", "-c", "jit=off"]
