apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: klatch
spec:
  replicas: 3 # three to seven; docs/run/containers.md has the steps for scaling down
  serviceName: klatch-peers
  podManagementPolicy: Parallel # in a new cluster no pod is ready until all three run
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: klatch
  template:
    metadata:
      labels:
        app.kubernetes.io/name: klatch
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30 # preStop, then up to ten seconds of draining
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: klatch
      containers:
        - name: klatch
          image: klatch
          args:
            - serve
            - --cluster-addr=:7946
            - --cluster-advertise=[$(POD_IP)]:7946 # the brackets suit IPv4 and IPv6
            # Not the name of the Service: an empty node that finds only itself there would
            # start a new installation. With these it waits for the others.
            - --join=klatch-0.klatch-peers,klatch-1.klatch-peers,klatch-2.klatch-peers
          envFrom:
            - configMapRef:
                name: klatch
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: KLATCH_CLUSTER_KEY
              valueFrom:
                secretKeyRef:
                  name: klatch
                  key: KLATCH_CLUSTER_KEY
          ports:
            - name: http
              containerPort: 8080
            - name: metrics
              containerPort: 8081
            - name: cluster
              containerPort: 7946
            - name: gossip
              containerPort: 7946
              protocol: UDP
          # Releases up to v0.5.0 do not respond while they build indexes.
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 2
            failureThreshold: 900
          # Not /readyz: a restart does not help a node that waits for its peers.
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            # Serves until the Service has stopped sending requests. It must not run
            # "klatch cluster leave": a pod cannot tell a restart from a scale-down.
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi # the node sizes its caches to fit
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/klatch
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
