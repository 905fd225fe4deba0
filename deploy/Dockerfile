# The image of one JVM of a node, from the jar that Maven has made:
#
#   mvn -q -DskipTests package && docker build -t fencewire:0.7.0 -f deploy/Dockerfile .
#   java -jar target/fencewire.jar init shops --hub HOST    (writes the invitation to hub-1.txt)
#   docker run --rm -p 4130:4130 -e FENCEWIRE_PRESET=hub -e FENCEWIRE_DATA=. -e FENCEWIRE_NETWORK_INVITATION=fwinv1… -v alpha:/var/lib/fencewire fencewire:0.7.0
#
# The admin port is closed. deploy/README.md says how to open it with a token.
#
# deploy/compose/compose.yaml starts three of them as one node, deploy/kubernetes as many as wanted.
#
# ContainersTest reads the instructions, and checks that Maven makes the copied file and that the
# launcher accepts the command.
FROM eclipse-temurin:25-jre

COPY target/fencewire.jar /opt/fencewire/fencewire.jar

# The user has a number, so that Kubernetes can see that it isn't root.
# A short run on loopback writes the class archive, for a quicker start. Its own checks don't count.
RUN groupadd --gid 10001 fencewire \
 && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/fencewire fencewire \
 && install -d -o 10001 -g 10001 -m 700 /var/lib/fencewire \
 && { java -XX:ArchiveClassesAtExit=/opt/fencewire/fencewire.jsa -Xlog:cds=error -jar /opt/fencewire/fencewire.jar \
      devnet --nodes=2 --for=1s --transport=tls --admin=0; test -s /opt/fencewire/fencewire.jsa; }

USER 10001:10001
# Where key and address book are made if nothing else is said.
WORKDIR /var/lib/fencewire
VOLUME /var/lib/fencewire
EXPOSE 4130

# With these, glibc returns the memory that the JIT compilers have freed.
ENV MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=32000

# As process 1 the JVM itself gets SIGTERM, and says goodbye to its peers.
STOPSIGNAL SIGTERM
# The first three options give the serial collector, both JIT compilers and a small initial heap.
# Unlike -XX:+UseSerialGC and -Xms, they yield to a collector, -Xms or -Xmx in JAVA_TOOL_OPTIONS.
ENTRYPOINT ["java", "-XX:+NeverActAsServerClassMachine", "-XX:+TieredCompilation", "-XX:InitialRAMPercentage=0.1", "-XX:MaxRAMPercentage=60", "-XX:+ExitOnOutOfMemoryError", "-XX:SharedArchiveFile=/opt/fencewire/fencewire.jsa", "-jar", "/opt/fencewire/fencewire.jar"]
