# A hub in one container. Edit hub.json first; docs/how-to/persistence.md explains it.
#
#   mvn -q -DskipTests package
#   java -jar target/fencewire.jar network create shops --format 2 --bootstrap HOST:4130    (prints the invitation)
#   export FENCEWIRE_NETWORK_INVITATION=fwinv1…    (only for the first start)
#   docker compose -f deploy/hub/compose.yaml up --build -d
#   docker compose -f deploy/hub/compose.yaml exec hub java -jar /opt/fencewire/fencewire.jar topics --token-file admin.token
#
# The volume holds the key, the membership, the admin token, the address book and the messages. It needs 12 GiB.
name: fencewire-hub

services:
  hub:
    image: fencewire:0.1.0
    build: { context: ../.., dockerfile: deploy/Dockerfile }
    # The first start after a change of gossip.retention may rewrite the folder.
    command: [-conf=/etc/fencewire/hub.json, --startup-timeout-seconds=1800]
    environment: [FENCEWIRE_NETWORK_INVITATION]
    ports: ["4130:4130"]
    volumes:
      - ./hub.json:/etc/fencewire/hub.json:ro
      - data:/var/lib/fencewire
    read_only: true
    tmpfs: ["/tmp"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    stop_grace_period: 60s
    mem_limit: 2g

volumes:
  data: {}
