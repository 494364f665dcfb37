apiVersion: v2
name: mainstay
description: A replicated database that speaks PostgreSQL's SQL and etcd's API
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
