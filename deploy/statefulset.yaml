# A cluster of three members on Kubernetes, without TLS. See docs/run/containers.md.

# Gives each member its name in DNS.
apiVersion: v1
kind: Service
metadata:
  name: lattice
spec:
  clusterIP: None
  # A member becomes ready only after it has reached the others.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: lattice }
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
---
# Leads clients to the members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: lattice-client
spec:
  selector: { app.kubernetes.io/name: lattice }
  ports:
    - { name: client, port: 2379 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lattice
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: lattice }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lattice
spec:
  serviceName: lattice
  # Must match --initial-cluster.
  replicas: 3
  # A new cluster needs all members before one becomes ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: lattice }
  template:
    metadata:
      labels: { app.kubernetes.io/name: lattice }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: lattice }
      containers:
        - name: member
          image: localhost/lattice:0.7.0
          args:
            - cluster
            - start
            - --name=$(POD)
            - --data-dir=/var/lib/lattice/member
            - --listen-client-urls=http://0.0.0.0:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --advertise-client-urls=http://$(POD).lattice.$(NAMESPACE).svc:2379
            - --initial-cluster=lattice-0=http://lattice-0.lattice.$(NAMESPACE).svc:2380,lattice-1=http://lattice-1.lattice.$(NAMESPACE).svc:2380,lattice-2=http://lattice-2.lattice.$(NAMESPACE).svc:2380
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
          # Further settings, as ETCD_… variables. A member reads them when it starts.
          envFrom:
            - configMapRef: { name: lattice, optional: true }
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          # Only readiness needs a leader, so a lost majority restarts no member.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            timeoutSeconds: 15
            failureThreshold: 8
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 15
          resources:
            requests: { cpu: 100m, memory: 256Mi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/lattice }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 8Gi }
