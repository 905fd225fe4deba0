# A hub in one pod. Edit hub.json first; docs/reference/storage.md explains it.
#
#   java -jar target/fencewire.jar init shops --hub HOST    (writes the invitation to hub-1.txt)
#   kubectl create secret generic fencewire-hub --from-literal=invitation=fwinv1…
#   kubectl create configmap fencewire-hub --from-file=deploy/hub/hub.json
#   kubectl apply -f deploy/hub/kubernetes.yaml
#   kubectl exec fencewire-hub-0 -- java -jar /opt/fencewire/fencewire.jar topic list --token-file admin.token
#
# Needs the image of deploy/Dockerfile as fencewire:0.7.0, and a default storage class.
apiVersion: v1
kind: Service
metadata:
  name: fencewire-hub
spec:
  type: LoadBalancer
  # Keeps the peers' IP addresses, by which connection attempts are limited.
  externalTrafficPolicy: Local
  selector: { app.kubernetes.io/name: fencewire-hub }
  ports:
    - { name: peers, port: 4130, targetPort: peers }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: fencewire-hub
spec:
  serviceName: fencewire-hub
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: fencewire-hub }
  template:
    metadata:
      labels: { app.kubernetes.io/name: fencewire-hub }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Else each mount makes the key readable for the group, and the node refuses it.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: hub
          image: fencewire:0.7.0
          args:
            - -conf=/etc/fencewire/hub.json
          env:
            - name: FENCEWIRE_NETWORK_INVITATION
              valueFrom: { secretKeyRef: { name: fencewire-hub, key: invitation } }
          ports:
            - { name: peers, containerPort: 4130 }
          readinessProbe:
            tcpSocket: { port: peers }
            periodSeconds: 10
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            # The heap is 60 % of this. It fits about 10,000 logs; for more, see docs/how-to/deploy.md.
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: etc, mountPath: /etc/fencewire, readOnly: true }
            - { name: data, mountPath: /var/lib/fencewire }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: etc
          configMap: { name: fencewire-hub }
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        # 1.5 times storage.maxBytes: index files and tables come on top of the messages. Plus files.maxBytes.
        resources: { requests: { storage: 16Gi } }
