# One logical node in three JVMs on Kubernetes, each with all roles: a StatefulSet, the headless
# service by which its pods find each other, a service for peers, a budget for disruptions and the
# policy that keeps strangers away from the event bus and from Hazelcast.
#
#   java -jar fencewire.jar keygen --out node.key
#   keytool … -keystore bus.p12 …                            (the command is in docs/how-to/cluster.md)
#   java -jar fencewire.jar init shops --hub HOST    (writes the invitation to hub-1.txt)
#   kubectl create secret generic fencewire --from-file=node.key --from-file=bus.p12 --from-literal=invitation=fwinv1…
#   kubectl apply -f fencewire.yaml
#
# Needs: the image of deploy/Dockerfile as fencewire:0.7.0, a storage class by default, and a network
# plugin that honours a NetworkPolicy: Hazelcast's own traffic is protected by nothing else.
#
# KubernetesTest reads it as strict YAML. Every field must exist in the Kubernetes model with that type,
# selectors, ports, volumes and keys must fit together, Hazelcast's parser must read cluster.xml, and the
# launcher must accept the command.
apiVersion: v1
kind: ConfigMap
metadata:
  name: fencewire
  labels: { app.kubernetes.io/name: fencewire }
data:
  node.json: |
    {
      "node": "alpha",
      "key": "/run/fencewire/node.key",
      "network": { "folder": "/var/lib/fencewire/network" },
      "preset": "hub",
      "data": "/var/lib/fencewire",
      "admin": { "enabled": false, "tokenFile": "/var/lib/fencewire/admin.token" },
      "peers": { "bootstrap": [], "addressBook": "/var/lib/fencewire/book.json" }
    }
  # The same as deploy/bus.json.
  bus.json: |
    {
      "eventBusOptions": {
        "ssl": true,
        "clientAuth": "REQUIRED",
        "trustAll": false,
        "enabledSecureTransportProtocols": ["TLSv1.3"],
        "pfxKeyCertOptions": { "path": "/etc/fencewire/bus.p12", "password": "fencewire" },
        "pfxTrustOptions": { "path": "/etc/fencewire/bus.p12", "password": "fencewire" }
      }
    }
  # The top level's cluster.xml, which has the reasons, with members found through DNS. The address to
  # bind to is the pod's, from the command below.
  cluster.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <hazelcast xmlns="http://www.hazelcast.com/schema/config">
      <cluster-name>fencewire</cluster-name>
      <properties>
        <property name="hazelcast.phone.home.enabled">false</property>
        <property name="hazelcast.logging.type">slf4j</property>
        <property name="hazelcast.socket.bind.any">false</property>
        <property name="hazelcast.heartbeat.interval.seconds">1</property>
        <property name="hazelcast.max.no.heartbeat.seconds">5</property>
        <property name="hazelcast.merge.first.run.delay.seconds">5</property>
        <property name="hazelcast.merge.next.run.delay.seconds">2</property>
        <property name="hazelcast.tcp.join.previously.joined.member.address.retention.seconds">0</property>
        <property name="hazelcast.wait.seconds.before.join">0</property>
        <property name="hazelcast.operation.call.timeout.millis">10000</property>
        <property name="hazelcast.partition.migration.timeout">10</property>
        <property name="hazelcast.partition.count">71</property>
      </properties>
      <network>
        <port auto-increment="false">5701</port>
        <join>
          <auto-detection enabled="false"/>
          <multicast enabled="false"/>
          <kubernetes enabled="true">
            <service-dns>fencewire-cluster</service-dns>
          </kubernetes>
        </join>
      </network>
      <multimap name="__vertx.subs">
        <backup-count>1</backup-count>
        <value-collection-type>SET</value-collection-type>
      </multimap>
      <map name="__vertx.haInfo">
        <backup-count>1</backup-count>
      </map>
      <map name="__vertx.nodeInfo">
        <backup-count>1</backup-count>
      </map>
    </hazelcast>
---
# Headless: its name has the addresses of all pods. Also of those that are not ready, because a pod is
# ready only after it has found the others.
apiVersion: v1
kind: Service
metadata:
  name: fencewire-cluster
  labels: { app.kubernetes.io/name: fencewire }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: fencewire }
  ports:
    - { name: hazelcast, port: 5701, targetPort: hazelcast }
    - { name: bus, port: 5800, targetPort: bus }
---
# Peers dial this one. Local keeps their IP addresses: each address may open only so many connections
# within 10 s.
apiVersion: v1
kind: Service
metadata:
  name: fencewire-peers
  labels: { app.kubernetes.io/name: fencewire }
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: { app.kubernetes.io/name: fencewire }
  ports:
    - { name: peers, port: 4130, targetPort: peers }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: fencewire
  labels: { app.kubernetes.io/name: fencewire }
spec:
  serviceName: fencewire-cluster
  replicas: 3
  # One after the other: JVMs that start at the same moment may each begin a cluster of their own, and
  # merge only afterwards. Downwards too: the peers of one are handed over before the next one goes.
  podManagementPolicy: OrderedReady
  updateStrategy: { type: RollingUpdate }
  minReadySeconds: 15
  selector:
    matchLabels: { app.kubernetes.io/name: fencewire }
  template:
    metadata:
      labels: { app.kubernetes.io/name: fencewire }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # preStop (5 s), work.drain (10 s), gossip.linger (10 s), the goodbye (5 s), and a margin.
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: fencewire }
      initContainers:
        # A key file that others than its owner can read is refused, and a mounted secret is root's.
        - name: key
          image: fencewire:0.7.0
          command: [install, -m, "0400", /secret/node.key, /run/fencewire/node.key]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: run, mountPath: /run/fencewire }
      containers:
        - name: node
          image: fencewire:0.7.0
          command:
            - java
            - -XX:MaxRAMPercentage=60
            - -XX:+ExitOnOutOfMemoryError
            - -XX:SharedArchiveFile=/opt/fencewire/fencewire.jsa
            - -Dvertx.hazelcast.config=/etc/fencewire/cluster.xml
            - -Dhazelcast.local.localAddress=$(POD_IP)
            - -jar
            - /opt/fencewire/fencewire.jar
          args:
            - -cluster
            - -cluster-host=$(POD_IP)
            - -cluster-port=5800
            - -options=/etc/fencewire/bus.json
            - -conf=/etc/fencewire/node.json
            # Hazelcast looks for the others for so long. After that the pod begins again.
            - --startup-timeout-seconds=300
          env:
            - name: FENCEWIRE_NETWORK_INVITATION
              valueFrom: { secretKeyRef: { name: fencewire, key: invitation } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          ports:
            - { name: peers, containerPort: 4130 }
            - { name: bus, containerPort: 5800 }
            - { name: hazelcast, containerPort: 5701 }
          # A pod is ready when it listens for peers. Heartbeat and gossip start before that, the refresher
          # right after. A stopping pod listens until its last peer has gone, and refuses new ones; the
          # services leave it out from the beginning of the stop. Each probe is a silent connection, one
          # in 10 s.
          readinessProbe:
            tcpSocket: { port: peers }
            periodSeconds: 10
            failureThreshold: 2
          # No startup probe: the launcher alone decides when a start has taken too long, see above.
          # No liveness probe: a restart would cost all connections of the pod. A JVM that hangs is out of
          # the cluster after 5 s, and others take its peers.
          lifecycle:
            # Peers that were sent here before the pod was taken out may still dial for so long.
            preStop:
              exec: { command: [sleep, "5"] }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: etc, mountPath: /etc/fencewire, readOnly: true }
            - { name: run, mountPath: /run/fencewire, readOnly: true }
            - { name: data, mountPath: /var/lib/fencewire }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: etc
          projected:
            sources:
              - configMap: { name: fencewire }
              - secret:
                  name: fencewire
                  items: [{ key: bus.p12, path: bus.p12 }]
        - name: secret
          secret:
            secretName: fencewire
            defaultMode: 288 # 0440
            items: [{ key: node.key, path: node.key }]
        - name: run
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 6Gi } } # for the defaults of storage.maxBytes and files.maxBytes
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fencewire
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: fencewire }
---
# Peers may come from anywhere; only the node's own pods reach the event bus and Hazelcast.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: fencewire
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: fencewire }
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { port: peers, protocol: TCP }
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: fencewire }
      ports:
        - { port: bus, protocol: TCP }
        - { port: hazelcast, protocol: TCP }
