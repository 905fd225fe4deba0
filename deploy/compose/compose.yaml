# One logical node in three containers of one machine, on a network of their own: each with all roles,
# peers at ports 4130, 4131 and 4132 of the machine.
#
#   java -jar target/fencewire.jar keygen --out deploy/compose/node.key
#   keytool … -keystore deploy/compose/bus.p12 …              (the command is in docs/how-to/cluster.md)
#   chown 10001 deploy/compose/node.key deploy/compose/bus.p12
#   java -jar target/fencewire.jar init shops --hub HOST    (writes the invitation to hub-1.txt)
#   export FENCEWIRE_NETWORK_INVITATION=fwinv1…
#   docker compose -f deploy/compose/compose.yaml up --build
#
# ContainersTest reads it as strict YAML, and checks that the Compose specification knows its keys, that
# the mounted files exist, and that the launcher accepts each command.
name: fencewire

x-environment: &environment
  FENCEWIRE_NODE: alpha
  FENCEWIRE_KEY: /etc/fencewire/node.key
  FENCEWIRE_NETWORK_FOLDER: /var/lib/fencewire/network
  FENCEWIRE_NETWORK_INVITATION: ${FENCEWIRE_NETWORK_INVITATION:?see the head of this file}
  FENCEWIRE_PRESET: hub
  FENCEWIRE_DATA: /var/lib/fencewire
  # Protects the admin port, if you open it: see deploy/README.md.
  FENCEWIRE_ADMIN_TOKEN_FILE: /var/lib/fencewire/admin.token

services:
  one:
    image: fencewire:0.7.0
    build: { context: ../.., dockerfile: deploy/Dockerfile }
    hostname: one
    entrypoint:
      - java
      - -XX:MaxRAMPercentage=60
      - -XX:+ExitOnOutOfMemoryError
      - -XX:SharedArchiveFile=/opt/fencewire/fencewire.jsa
      - -Dvertx.hazelcast.config=/etc/fencewire/cluster.xml
      - -Dhazelcast.local.localAddress=one
      - -jar
      - /opt/fencewire/fencewire.jar
      - -cluster
      - -cluster-host=one
      - -cluster-port=5800
      - -options=/etc/fencewire/bus.json
    environment: *environment
    networks: [node]
    ports: ["4130:4130"]
    volumes:
      - ./cluster.xml:/etc/fencewire/cluster.xml:ro
      - ../bus.json:/etc/fencewire/bus.json:ro
      - ./bus.p12:/etc/fencewire/bus.p12:ro
      - ./node.key:/etc/fencewire/node.key:ro
      - one:/var/lib/fencewire
    read_only: true
    tmpfs: ["/tmp"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: on-failure
    # work.drain (10 s), gossip.linger (10 s), the goodbye to the peers (5 s), and a margin.
    stop_grace_period: 30s
    mem_limit: 512m

  two:
    image: fencewire:0.7.0
    build: { context: ../.., dockerfile: deploy/Dockerfile }
    hostname: two
    depends_on: [one]
    entrypoint:
      - java
      - -XX:MaxRAMPercentage=60
      - -XX:+ExitOnOutOfMemoryError
      - -XX:SharedArchiveFile=/opt/fencewire/fencewire.jsa
      - -Dvertx.hazelcast.config=/etc/fencewire/cluster.xml
      - -Dhazelcast.local.localAddress=two
      - -jar
      - /opt/fencewire/fencewire.jar
      - -cluster
      - -cluster-host=two
      - -cluster-port=5800
      - -options=/etc/fencewire/bus.json
    environment: *environment
    networks: [node]
    ports: ["4131:4130"]
    volumes:
      - ./cluster.xml:/etc/fencewire/cluster.xml:ro
      - ../bus.json:/etc/fencewire/bus.json:ro
      - ./bus.p12:/etc/fencewire/bus.p12:ro
      - ./node.key:/etc/fencewire/node.key:ro
      - two:/var/lib/fencewire
    read_only: true
    tmpfs: ["/tmp"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: on-failure
    # work.drain (10 s), gossip.linger (10 s), the goodbye to the peers (5 s), and a margin.
    stop_grace_period: 30s
    mem_limit: 512m

  three:
    image: fencewire:0.7.0
    build: { context: ../.., dockerfile: deploy/Dockerfile }
    hostname: three
    depends_on: [two]
    entrypoint:
      - java
      - -XX:MaxRAMPercentage=60
      - -XX:+ExitOnOutOfMemoryError
      - -XX:SharedArchiveFile=/opt/fencewire/fencewire.jsa
      - -Dvertx.hazelcast.config=/etc/fencewire/cluster.xml
      - -Dhazelcast.local.localAddress=three
      - -jar
      - /opt/fencewire/fencewire.jar
      - -cluster
      - -cluster-host=three
      - -cluster-port=5800
      - -options=/etc/fencewire/bus.json
    environment: *environment
    networks: [node]
    ports: ["4132:4130"]
    volumes:
      - ./cluster.xml:/etc/fencewire/cluster.xml:ro
      - ../bus.json:/etc/fencewire/bus.json:ro
      - ./bus.p12:/etc/fencewire/bus.p12:ro
      - ./node.key:/etc/fencewire/node.key:ro
      - three:/var/lib/fencewire
    read_only: true
    tmpfs: ["/tmp"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: on-failure
    # work.drain (10 s), gossip.linger (10 s), the goodbye to the peers (5 s), and a margin.
    stop_grace_period: 30s
    mem_limit: 512m

networks:
  node:

# Each holds a membership, an address book, a start number and a token. Named volumes outlast `down`.
volumes:
  one:
  two:
  three:
