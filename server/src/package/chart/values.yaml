# The image that server/src/package/Dockerfile builds, with its registry and tag.
image: mainstay:0.6.0
imagePullSecrets: []

# The number of nodes. Before you lower it, remove the members: see docs/kubernetes.md.
replicas: 3

# The superuser and the first database. They count only when the cluster is created.
user: postgres
database: ""

# A Secret with the keys `password` and `cluster-secret`. Without one, the chart generates both.
# Tools that only render the chart, such as Argo CD, need one.
existingSecret: ""

# Scripts for the first start, by file name: {01-schema.sql: "CREATE TABLE …"}.
initScripts: {}

# Whether SQL clients must use TLS. The nodes always use it among themselves.
requireTls: false

# Parameters for ALTER SYSTEM: {log_min_duration_statement: 500ms}. With --set, escape dots: 'parameters.ha\.route=local'.
parameters: {}

# Further lines of node.conf.
settings: ""

archive:
  # s3://BUCKET/PREFIX
  url: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and if needed AWS_REGION and AWS_ENDPOINT_URL.
  credentialsSecret: ""
  # In place of the URL: a ReadWriteMany claim that all nodes mount.
  claim: ""
  # A Secret whose key `key` encrypts the archive.
  keySecret: ""
  # Restores the archive if no node has data.
  restore: false
  # Options of `mainstay restore`: --replace or --copy, and others such as --target-time=2026-01-31T12:00:00Z.
  restoreOptions: ""

# Makes the nodes a standby cluster if none of them has data. It needs existingSecret and user, with the primary's values.
standbyOf:
  # The names of the primary's pods: [east-0.east-nodes.NAMESPACE.svc.cluster.local, …].
  peers: []
  # In place of the peers: follow only the primary's archive, which archive.url or archive.claim names.
  archive: false

storage:
  size: 20Gi
  className: ""

# A node takes three quarters of the memory limit.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# With `required`, no two nodes share a host. Use `preferred` to try the chart on one machine.
antiAffinity: required
nodeSelector: {}
tolerations: []
clusterDomain: cluster.local
