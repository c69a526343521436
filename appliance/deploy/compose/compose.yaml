# A cluster of three nodes on one host. docs/guides/install.md shows how to create .env and secrets/cluster-secret.
name: spillway

x-node: &node
  image: ${SPILLWAY_IMAGE:?set it to the name that "docker load" printed}
  restart: unless-stopped
  stop_grace_period: 90s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [cluster-secret]

x-settings: &settings
  SPILLWAY_ROOT_ACCESS_KEY: ${SPILLWAY_ROOT_ACCESS_KEY:?set it in .env}
  SPILLWAY_ROOT_SECRET_KEY: ${SPILLWAY_ROOT_SECRET_KEY:?set it in .env}
  SPILLWAY_BUCKETS: ${SPILLWAY_BUCKETS:-}
  SPILLWAY_CLUSTER_PEERS: node1:9322,node2:9322,node3:9322
  SPILLWAY_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret

services:
  node1:
    <<: *node
    environment:
      <<: *settings
      SPILLWAY_CLUSTER_ADDRESS: node1:9322
    ports: ["127.0.0.1:9320:9320", "127.0.0.1:9321:9321"]
    volumes: ["node1:/var/lib/spillway", "archive:/mnt/archive"]
  node2:
    <<: *node
    environment:
      <<: *settings
      SPILLWAY_CLUSTER_ADDRESS: node2:9322
    ports: ["127.0.0.1:9330:9320", "127.0.0.1:9331:9321"]
    volumes: ["node2:/var/lib/spillway", "archive:/mnt/archive"]
  node3:
    <<: *node
    environment:
      <<: *settings
      SPILLWAY_CLUSTER_ADDRESS: node3:9322
    ports: ["127.0.0.1:9340:9320", "127.0.0.1:9341:9321"]
    volumes: ["node3:/var/lib/spillway", "archive:/mnt/archive"]

volumes:
  node1:
  node2:
  node3:
  # Shared by all nodes, for a directory target.
  archive:

secrets:
  cluster-secret:
    file: secrets/cluster-secret
