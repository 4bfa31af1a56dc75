# Three nodes on one machine, with TLS and tokens. They need the files that `kvorum init` writes to ./kvorum-cluster:
# see docs/operations/docker.md.
name: kvorum

x-container: &container
  image: ${KVORUM_IMAGE:-kvorum}
  # You build the image. Without this, Docker would look for one of that name in a public registry.
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  logging:
    driver: json-file
    options: { max-size: 20m, max-file: '5' }

x-node: &node
  <<: *container
  command: [start, --config, /etc/kvorum/kvorum.yaml]
  environment:
    KVORUM_AUTO_HEAL: ${KVORUM_AUTO_HEAL:-true}
    # On a volume of its own, so that nodes whose data volumes are missing begin no second cluster.
    KVORUM_BOOTSTRAP_MARKER: /var/lib/kvorum-marker/bootstrapped
    # A node that cannot respond to /livez for this long kills itself, which process 1 could not do.
    KVORUM_WATCHDOG_TIMEOUT: 1m
  init: true
  restart: unless-stopped
  stop_grace_period: 20s
  ulimits:
    nofile: 65536
  # Compose never restarts an unhealthy container, so the check can ask for a leader, which `up --wait` then awaits.
  healthcheck:
    test: [CMD, node, /opt/kvorum/health-check.mjs, /readyz]
    interval: 5s
    timeout: 5s
    start_period: 1m

x-files: &files
  type: bind
  target: /etc/kvorum
  read_only: true
  bind:
    create_host_path: false

services:
  n1:
    <<: *node
    ports: ['127.0.0.1:4512:4512', '127.0.0.1:4513:4513']
    volumes:
      - n1:/var/lib/kvorum
      - n1-marker:/var/lib/kvorum-marker
      - { <<: *files, source: ./kvorum-cluster/nodes/n1 }
  n2:
    <<: *node
    ports: ['127.0.0.1:4522:4512', '127.0.0.1:4523:4513']
    volumes:
      - n2:/var/lib/kvorum
      - n2-marker:/var/lib/kvorum-marker
      - { <<: *files, source: ./kvorum-cluster/nodes/n2 }
  n3:
    <<: *node
    ports: ['127.0.0.1:4532:4512', '127.0.0.1:4533:4513']
    volumes:
      - n3:/var/lib/kvorum
      - n3-marker:/var/lib/kvorum-marker
      - { <<: *files, source: ./kvorum-cluster/nodes/n3 }

  # The command line, with the admin token:  docker compose run --rm cli status
  cli:
    <<: *container
    profiles: [cli]
    command: [status]
    environment:
      KVORUM_ENDPOINT: https://n1:4513,https://n2:4513,https://n3:4513
      KVORUM_TLS_CA: /etc/kvorum-ca.pem
      KVORUM_TOKEN_FILE: /etc/kvorum/admin-token
    healthcheck:
      disable: true
    volumes:
      - { <<: *files, source: ./kvorum-cluster/nodes/n1 }
      - { <<: *files, source: ./kvorum-cluster/ca.pem, target: /etc/kvorum-ca.pem }

volumes:
  n1:
  n2:
  n3:
  n1-marker:
  n2-marker:
  n3-marker:
