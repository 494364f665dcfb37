# One node, which survives no failure. See docs/containers.md.
name: mainstay-one
services:
  db:
    image: mainstay
    restart: unless-stopped
    stop_grace_period: 1m
    mem_limit: 2g
    ulimits: {nofile: 262144}
    environment:
      POSTGRES_USER: app
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?choose a password}
    ports: ["127.0.0.1:5432:5432", "127.0.0.1:7403:7403"]
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, --username, app]
      interval: 5s
      start_period: 2m
volumes:
  data:
