# Three nodes. Other services reach any of them as db:5432. See docs/containers.md.
name: mainstay
x-node: &node
  image: mainstay
  restart: unless-stopped
  stop_grace_period: 1m
  mem_limit: 2g
  ulimits: {nofile: 262144}
  environment:
    POSTGRES_USER: app
    POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?choose a password}
    MAINSTAY_PEERS: db1,db2,db3
    MAINSTAY_SECRET: ${MAINSTAY_SECRET:?make one with openssl rand -hex 32}
    MAINSTAY_MARKER: /marker/created
  networks:
    default:
      aliases: [db]
  healthcheck:
    test: [CMD, curl, --silent, --fail, --insecure, "https://127.0.0.1:7403/readiness"]
    interval: 5s
    start_period: 2m
services:
  db1:
    <<: *node
    hostname: db1
    ports: ["127.0.0.1:5432:5432", "127.0.0.1:7403:7403"]
    volumes: ["db1:/var/lib/postgresql/data", "marker:/marker"]
  db2:
    <<: *node
    hostname: db2
    ports: ["127.0.0.1:5433:5432", "127.0.0.1:7413:7403"]
    volumes: ["db2:/var/lib/postgresql/data", "marker:/marker"]
  db3:
    <<: *node
    hostname: db3
    ports: ["127.0.0.1:5434:5432", "127.0.0.1:7423:7403"]
    volumes: ["db3:/var/lib/postgresql/data", "marker:/marker"]
volumes:
  db1:
  db2:
  db3:
  marker:
