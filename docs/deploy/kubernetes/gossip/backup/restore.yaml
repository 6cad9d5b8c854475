# Restores the continuous backup into a new volume for klatch-0. See docs/run/containers.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-klatch-0
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: klatch-restore
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: klatch
          image: registry.example.org/klatch:VERSION
          args:
            - admin
            - restore
            - https://s3.example.org/backups/chat
            # - --at=2026-12-22T09:30:00Z
          envFrom:
            - secretRef:
                name: klatch
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/klatch
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-klatch-0
