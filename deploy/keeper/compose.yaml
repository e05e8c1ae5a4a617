# One keeper as three processes behind Caddy, with your PostgreSQL and your bucket. See docs/run/keeper-fleet.md.
#
#   cp example.env .env    # and fill it in
#   docker compose up --detach
#   docker compose exec k1 lattice keeper token acme
#
# To update, change the image, and run `docker compose up --no-deps --wait k1`, then k2, then k3.
#
# What has run: `docker compose config` accepts this file, and tests run the commands of `keys` and k1 to k3 as plain
# processes. No Docker engine has run it.
name: lattice-keeper

x-container: &container
  image: localhost/lattice:0.7.0
  pull_policy: never
  user: "65532:65532"
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-process: &process
  <<: *container
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 2g
  ulimits: { nofile: 20000 }
  depends_on:
    keys: { condition: service_completed_successfully }
  entrypoint:
    - lattice
    - keeper
    - --bucket=${KEEPER_BUCKET:?set it in .env}
    - --announce=wss://${KEEPER_NAME:?set it in .env}/sync
    - --trust-proxy=172.29.74.2
    - --metrics=0.0.0.0:9100
  healthcheck:
    test: [CMD, node, -e, "fetch('http://127.0.0.1:9100/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 10s
    start_period: 30s
  # Each process has its own folder there. All but the two keys is a cache.
  volumes: ["data:/var/lib/lattice"]

x-settings: &settings
  LATTICE_KEEPER_DATABASE: ${LATTICE_KEEPER_DATABASE:?set it in .env}
  AWS_ACCESS_KEY_ID: ${AWS_ACCESS_KEY_ID:?set it in .env}
  AWS_SECRET_ACCESS_KEY: ${AWS_SECRET_ACCESS_KEY:?set it in .env}
  AWS_REGION: ${AWS_REGION:?set it in .env}
  LATTICE_KEEPER_PUSH_CONTACT: ${LATTICE_KEEPER_PUSH_CONTACT:-}

services:
  # Writes the keys as files that only the keeper can read. The image has no shell.
  keys:
    <<: *container
    network_mode: none
    environment:
      KEEPER_KEY: ${KEEPER_KEY:?set it in .env}
      TOKEN_KEY: ${TOKEN_KEY:?set it in .env}
    entrypoint:
      - node
      - -e
      - |
        for (const folder of process.argv.slice(1)) {
          fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
          fs.writeFileSync(folder + "/keeper.key", process.env.KEEPER_KEY, { encoding: "base64", mode: 0o600 });
          fs.writeFileSync(folder + "/token.key", process.env.TOKEN_KEY, { encoding: "base64", mode: 0o600 });
        }
    command: [k1, k2, k3]
    volumes: ["data:/var/lib/lattice"]
  k1:
    <<: *process
    command: ["--peer=k1:7430"]
    environment: { <<: *settings, LATTICE_KEEPER_DATA: /var/lib/lattice/k1 }
  k2:
    <<: *process
    command: ["--peer=k2:7430"]
    environment: { <<: *settings, LATTICE_KEEPER_DATA: /var/lib/lattice/k2 }
  k3:
    <<: *process
    command: ["--peer=k3:7430"]
    environment: { <<: *settings, LATTICE_KEEPER_DATA: /var/lib/lattice/k3 }
  caddy:
    image: docker.io/library/caddy:2
    restart: unless-stopped
    environment:
      KEEPER_NAME: ${KEEPER_NAME:?set it in .env}
    ports: ["80:80", "443:443"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data"]
    networks:
      # Must match --trust-proxy.
      default: { ipv4_address: 172.29.74.2 }

networks:
  default:
    ipam:
      config: [{ subnet: 172.29.74.0/24, ip_range: 172.29.74.128/25 }]

volumes:
  data:
  caddy:
