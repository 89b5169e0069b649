# Three nodes with daily backups on one machine, and optionally the tutor. See docs/operating/containers.md.
name: lectern

x-lectern: &lectern
  build: .
  restart: unless-stopped
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]
  # Unlike the default driver, this one rotates its logs, which share a disk with the nodes.
  logging: &logging {driver: local}
  environment:
    LECTERN_HOST: ${LECTERN_HOST:?set it to the name at which people reach this machine}
    BACKUP_KEEP: ${BACKUP_KEEP:-30}
    BACKUP_HOURS: ${BACKUP_HOURS:-}
    BACKUP_FULL_VERIFY: ${BACKUP_FULL_VERIFY:-}
    BACKUP_TO: ${BACKUP_TO:-}
    AWS_ACCESS_KEY_ID: ${AWS_ACCESS_KEY_ID:-}
    AWS_SECRET_ACCESS_KEY: ${AWS_SECRET_ACCESS_KEY:-}
    AWS_ENDPOINT_URL: ${AWS_ENDPOINT_URL:-}
    AWS_REGION: ${AWS_REGION:-}

x-node: &node
  <<: *lectern
  # Nodes forward calls to each other's published ports. The host often maps its own name to a loopback address.
  extra_hosts: &host ["${LECTERN_HOST}:host-gateway"]
  stop_grace_period: 90s
  healthcheck:
    test: [CMD, lectern-container, has-leader]
    interval: 10s
    start_period: 2m

services:
  node1:
    <<: *node
    command: [first-node, node1, "7600"]
    ports: ["7600:7600"]
    volumes: ["node1:/data", "tokens:/tokens", "backups:/backups", "passphrase:/passphrase"]

  node2:
    <<: *node
    command: [node, node2, "7610"]
    ports: ["7610:7610"]
    volumes: ["node2:/data", "tokens:/tokens"]

  node3:
    <<: *node
    command: [node, node3, "7620"]
    ports: ["7620:7620"]
    volumes: ["node3:/data", "tokens:/tokens"]

  # Runs once. No node depends on another service, so any two can start without the third.
  invite:
    <<: *lectern
    command: [invite-once, node2, node3]
    restart: on-failure
    volumes: ["node1:/data:ro", "tokens:/tokens"]

  backup:
    <<: *lectern
    command: [back-up-daily]
    volumes: ["node1:/data", "backups:/backups", "passphrase:/passphrase"]
    healthcheck:
      test: [CMD, lectern-container, has-backup]
      interval: 1m
      start_period: 10m

  tutor:
    <<: *lectern
    profiles: [tutor]
    command: [tutor]
    environment:
      LECTERN_TUTOR_TOKEN: ${LECTERN_TUTOR_TOKEN:-}
    # The tutor shares Ollama's network, so nobody else can reach the model.
    network_mode: service:ollama
    volumes: ["tutor:/data"]

  ollama:
    profiles: [tutor]
    image: docker.io/ollama/ollama
    restart: unless-stopped
    logging: *logging
    environment:
      OLLAMA_HOST: 127.0.0.1:11434
    extra_hosts: *host
    ports: ["7650:7650"]
    volumes: ["models:/root/.ollama"]

volumes:
  node1:
  node2:
  node3:
  tokens:
  backups:
  passphrase:
  tutor:
  models:
