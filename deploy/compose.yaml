# A cluster of three members, and a node. They are independent, so delete what you do not need.
# See docs/run/containers.md.
name: lattice

x-container: &container
  image: localhost/lattice:0.7.0
  pull_policy: never
  restart: unless-stopped
  user: "65532:65532"
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s

x-member: &member
  <<: *container
  command: [cluster, start]
  healthcheck:
    test: [CMD, lattice, cluster, status]
    start_period: 30s

x-cluster: &cluster
  ETCD_DATA_DIR: /var/lib/lattice/member
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380

services:
  n1:
    <<: *member
    environment: { <<: *cluster, ETCD_NAME: n1, ETCD_ADVERTISE_CLIENT_URLS: "http://n1:2379" }
    ports: ["127.0.0.1:23791:2379"]
    volumes: ["n1:/var/lib/lattice"]
  n2:
    <<: *member
    environment: { <<: *cluster, ETCD_NAME: n2, ETCD_ADVERTISE_CLIENT_URLS: "http://n2:2379" }
    ports: ["127.0.0.1:23792:2379"]
    volumes: ["n2:/var/lib/lattice"]
  n3:
    <<: *member
    environment: { <<: *cluster, ETCD_NAME: n3, ETCD_ADVERTISE_CLIENT_URLS: "http://n3:2379" }
    ports: ["127.0.0.1:23793:2379"]
    volumes: ["n3:/var/lib/lattice"]
  node:
    <<: *container
    # Other machines cannot reach the container's own address: add --announce with that of the host.
    command: [--daemon, --listen, "0.0.0.0:4001"]
    healthcheck:
      test: [CMD, lattice, node, status]
      start_period: 30s
    ports: ["4001:4001/tcp", "4001:4001/udp"]
    volumes: ["node:/var/lib/lattice"]

volumes:
  n1:
  n2:
  n3:
  node:
