# A hub in one container. Edit hub.json first; docs/reference/storage.md explains it.
#
#   mvn -q -DskipTests package
#   java -jar target/fencewire.jar init shops --hub HOST    (writes the invitation to hub-1.txt)
#   export FENCEWIRE_NETWORK_INVITATION=fwinv1…    (only for the first start)
#   docker compose -f deploy/hub/compose.yaml up --build -d
#   docker compose -f deploy/hub/compose.yaml exec hub java -jar /opt/fencewire/fencewire.jar topic list --token-file admin.token
#
# The volume holds the key, the membership, the admin token, the address book, the messages and the files. It needs 16 GiB.
name: fencewire-hub

services:
  hub:
    image: fencewire:0.7.0
    build: { context: ../.., dockerfile: deploy/Dockerfile }
    command: [-conf=/etc/fencewire/hub.json]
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
    # The heap is 60 % of this. It fits about 10,000 logs; for more, see docs/how-to/deploy.md.
    mem_limit: 2g

volumes:
  data: {}
