# One keeper as three pods behind your ingress controller, with your PostgreSQL and your bucket. See docs/run/keeper-fleet.md.
# Change the name in the Ingress and the range of --trust-proxy, and put a certificate into the secret lattice-keeper-tls.
#
#   cp example.env .env    # and fill it in
#   kubectl create secret generic lattice-keeper --from-env-file .env
#   kubectl apply -f kubernetes.yaml
#   kubectl exec deployment/lattice-keeper -- lattice keeper token acme
#
# What has run: kube-apiserver accepts this file, and its pod under the restricted security standard. Tests run the pod's
# commands and probes as plain processes. No kubelet or ingress controller has run it.

# The controller must pass WebSockets on, keep them open, and set X-Forwarded-For.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: lattice-keeper
spec:
  tls:
    - { hosts: [keeper.example.org], secretName: lattice-keeper-tls }
  rules:
    - host: keeper.example.org
      http:
        paths:
          - path: /sync
            pathType: Exact
            backend:
              service: { name: lattice-keeper, port: { name: sync } }
---
apiVersion: v1
kind: Service
metadata:
  name: lattice-keeper
spec:
  selector: { app.kubernetes.io/name: lattice-keeper }
  ports:
    - { name: sync, port: 7421 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lattice-keeper
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: lattice-keeper }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lattice-keeper
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app.kubernetes.io/name: lattice-keeper }
  template:
    metadata:
      labels: { app.kubernetes.io/name: lattice-keeper }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: lattice-keeper }
      initContainers:
        # The files of a mounted secret belong to root, and a keeper refuses keys that its group can read.
        - name: keys
          image: &image localhost/lattice:0.7.0
          command:
            - node
            - -e
            - |
              fs.mkdirSync("keeper", { recursive: true, mode: 0o700 });
              fs.writeFileSync("keeper/keeper.key", process.env.KEEPER_KEY, { encoding: "base64", mode: 0o600 });
              fs.writeFileSync("keeper/token.key", process.env.TOKEN_KEY, { encoding: "base64", mode: 0o600 });
          envFrom: &settings
            - secretRef: { name: lattice-keeper }
          securityContext: &restricted
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts: &mounts
            - { name: cache, mountPath: /var/lib/lattice }
            - { name: tmp, mountPath: /tmp }
      containers:
        - name: keeper
          image: *image
          args:
            - keeper
            - --bucket=$(KEEPER_BUCKET)
            - --peer=$(POD_IP):7430
            - --announce=wss://$(KEEPER_NAME)/sync
            # The addresses of the ingress controller's pods.
            - --trust-proxy=10.244.0.0/16
            - --metrics=0.0.0.0:9100
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          envFrom: *settings
          ports:
            - { name: sync, containerPort: 7421 }
            - { name: peer, containerPort: 7430 }
            - { name: metrics, containerPort: 9100 }
          readinessProbe:
            httpGet: { path: /ready, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 3
          # /health is for alerts: a restart fixes nothing that it reports.
          livenessProbe:
            httpGet: { path: /metrics, port: metrics }
            timeoutSeconds: 15
            failureThreshold: 8
          # The controller must drop the pod before its clients connect again. This needs Kubernetes 1.30.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext: *restricted
          volumeMounts: *mounts
      volumes:
        - { name: cache, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
