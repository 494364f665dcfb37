# An image of what bin/package has made. docs/containers.md shows how to run it.
#   bin/package && docker build -t mainstay -f server/src/package/Dockerfile target
# This Debian has PostgreSQL 15's clients. Their pg_dump needs ha.postgres_version = 15.
FROM debian:12-slim
# psql runs the scripts of the first start, and pg_isready the usual health check. The chart needs curl.
RUN groupadd --system --gid 999 mainstay \
  && useradd --system --uid 999 --gid 999 --no-create-home mainstay \
  && apt-get update \
  && apt-get install --yes --no-install-recommends curl postgresql-client xz-utils zstd \
  && rm -rf /var/lib/apt/lists/*
ADD mainstay-*-linux-*.tar.gz /opt/
RUN mv /opt/mainstay-* /opt/mainstay \
  && ln -s /opt/mainstay/bin/mainstay /usr/bin/mainstay \
  && install -d -o mainstay -g mainstay /data /docker-entrypoint-initdb.d \
  && install -d -o mainstay -g mainstay -m 1777 /var/lib/postgresql /var/lib/postgresql/data
# A node has no Unix socket. Only root and the node's user can read the password file.
ENV PGHOST=127.0.0.1 PGPASSFILE=/tmp/operator/pgpass LANG=C.UTF-8
VOLUME /data /var/lib/postgresql
EXPOSE 5432 7400-7404
# It gives the volumes to the user mainstay, and runs the node as that user.
ENTRYPOINT ["/opt/mainstay/bin/in-container"]
