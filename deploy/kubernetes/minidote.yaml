# Three replicas with stable names and volumes.
#
#     minidote-certificates --nodes minidote-0,minidote-1,minidote-2 secrets minidote minidote.NAMESPACE{,.svc,.svc.cluster.local}
#     kubectl create secret generic minidote \
#         $(for n in minidote-{0,1,2}; do echo --from-file=$n.pem=secrets/$n/node.pem --from-file=$n.key=secrets/$n/node.key; done) \
#         --from-file=secrets/ca.pem --from-literal=password="$(head -c 18 /dev/urandom | base64)"
#     kubectl apply --filename deploy/kubernetes/minidote.yaml
#
# minidote-certificates is in bin/ of the archive, and in deploy/bin/ of a checkout. Keep the folder secrets: clients need
# its ca.pem, and `minidote-certificates --renew secrets` renews the certificates, which expire after 824 days.
#
# A change of the pods, such as a new image, takes effect with:
#
#     bash deploy/kubernetes/rollout.sh minidote
#
# Each pod mounts only its own key. Such mounts do not follow the secret: after changing it, run `kubectl rollout restart
# statefulset/minidote`, and then rollout.sh. Add the certificate of a further replica before scaling up.
#
# To remove the last replica; Kubernetes starts its pod once more after it has left:
#
#     kubectl exec minidote-2 -- minidote leave
#     kubectl scale statefulset minidote --replicas 2
#     kubectl exec minidote-0 -- minidote forget minidote-2
#
# If it was one of the first three, also remove it from MINIDOTE_NODES.

apiVersion: v1
kind: Service
metadata: { name: minidote-peers }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they serve
  selector: { app: minidote }
  ports: [{ name: peers, port: 7800 }]
---
apiVersion: v1
kind: Service
metadata: { name: minidote }
spec:
  sessionAffinity: ClientIP # a client pod reads its own writes, also by HTTP or with peer.near = off
  sessionAffinityConfig: { clientIP: { timeoutSeconds: 86400 } } # since the pod's last new connection; the maximum
  selector: { app: minidote }
  ports: [{ name: redis, port: 6379 }, { name: http, port: 8080 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: minidote }
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # a pod that is down can be replaced, even if all are
  selector: { matchLabels: { app: minidote } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: minidote }
spec:
  serviceName: minidote-peers
  replicas: 3
  podManagementPolicy: Parallel # the first waits for the others
  # With Parallel, a RollingUpdate replaces a pod while another is down, and ignores the budget. rollout.sh does not.
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  selector: { matchLabels: { app: minidote } }
  template:
    metadata: { labels: { app: minidote } }
    spec:
      terminationGracePeriodSeconds: 30 # more than twice shutdown.timeout: a stop waits for clients, then writes a snapshot
      enableServiceLinks: false # variables such as MINIDOTE_PORT would look like settings
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: minidote } } }
      # A second constraint would be ignored on machines without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: minidote } } } }
      securityContext: { runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: minidote
          image: minidote
          imagePullPolicy: IfNotPresent
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - { name: MINIDOTE_NODE_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            # From 1.35 on, Kubernetes copies this label from the pod's machine. Without it the node has no site.
            - { name: MINIDOTE_NODE_SITE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: MINIDOTE_HTTP_NAMES, value: "minidote.$(NAMESPACE),minidote.$(NAMESPACE).svc,minidote.$(NAMESPACE).svc.cluster.local" }
            - { name: MINIDOTE_PEER_HOST, value: 0.0.0.0 }
            - { name: MINIDOTE_PEER_ADVERTISE, value: "0.0.0.0:7800" } # the pod's address, which peers learn sooner than from DNS
            - { name: MINIDOTE_JOIN, value: "minidote-peers:7800" }
            # Only these three create a cluster, all together. Further pods join it, and need no entry.
            - { name: MINIDOTE_NODES, value: "minidote-0@minidote-0.minidote-peers:7800,minidote-1@minidote-1.minidote-peers:7800,minidote-2@minidote-2.minidote-peers:7800" }
            - { name: MINIDOTE_UNPROTECTED_PORTS, value: refuse }
            - { name: MINIDOTE_REDIS_PASSWORD_FILE, value: /secrets/password }
            - { name: MINIDOTE_REDIS_TLS_CERTIFICATE, value: /secrets/node.pem }
            - { name: MINIDOTE_REDIS_TLS_KEY, value: /secrets/node.key }
            - { name: MINIDOTE_PEER_TLS_CERTIFICATE, value: /secrets/node.pem }
            - { name: MINIDOTE_PEER_TLS_KEY, value: /secrets/node.key }
            - { name: MINIDOTE_PEER_TLS_CA, value: /secrets/ca.pem }
          ports: [{ name: redis, containerPort: 6379 }, { name: peers, containerPort: 7800 }, { name: http, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /livez, port: http, scheme: HTTPS }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /livez, port: http, scheme: HTTPS }, periodSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http, scheme: HTTPS }, periodSeconds: 5 }
          # For 640 MiB of data; from 4Gi on, data gets 50 %. A node may use 90 % of its limit, so it requests all of it.
          resources: { requests: { cpu: 500m, memory: 2Gi }, limits: { memory: 2Gi } }
          volumeMounts:
            - { name: data, mountPath: /var/lib/minidote }
            - { name: secrets, mountPath: /secrets/node.pem, subPathExpr: "$(MINIDOTE_NODE_NAME).pem", readOnly: true }
            - { name: secrets, mountPath: /secrets/node.key, subPathExpr: "$(MINIDOTE_NODE_NAME).key", readOnly: true }
            - { name: secrets, mountPath: /secrets/ca.pem, subPath: ca.pem, readOnly: true }
            - { name: secrets, mountPath: /secrets/password, subPath: password, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: secrets, secret: { secretName: minidote, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
