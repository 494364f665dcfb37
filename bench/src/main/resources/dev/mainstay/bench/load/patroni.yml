# One host of `bench/failover`. PatroniHosts fills in the names in braces.
scope: bench
name: {name}
restapi:
  listen: 0.0.0.0:8008
  connect_address: {address}:8008
{api}:
  hosts: {etcd}
# A real watchdog would reset the machine on which all hosts run.
watchdog:
  mode: "off"
bootstrap:
  dcs:
    ttl: {ttl}
    loop_wait: {loop_wait}
    retry_timeout: {retry_timeout}
    synchronous_mode: {synchronous}
    synchronous_mode_strict: {strict}
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        # pg_rewind needs the old leader's WAL back to the last common checkpoint.
        wal_keep_size: 2GB
        # A standby's first attempt often precedes its slot on the new leader. The default is 5 s.
        wal_retrieve_retry_interval: 500ms
        # This kind of memory is freed with a killed host.
        dynamic_shared_memory_type: sysv
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
postgresql:
  listen: 0.0.0.0:5432
  connect_address: {address}:5432
  bin_dir: {programs}
  data_dir: {folder}/data
  pgpass: {folder}/pgpass
  parameters:
    unix_socket_directories: {folder}
  authentication:
    superuser:
      username: postgres
      password: {password}
    replication:
      username: replicator
      password: {password}
  pg_hba:
    - local all all peer
    - host all,replication all 127.0.0.1/32 scram-sha-256
    - host all,replication all 198.18.0.0/15 scram-sha-256
