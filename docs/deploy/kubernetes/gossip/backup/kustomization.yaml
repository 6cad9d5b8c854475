# Makes klatch-0 run the continuous backup. See docs/run/containers.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

# Pods of a StatefulSet differ only in their names, so each reads the settings under its name.
configMapGenerator:
  - name: klatch-pods
    literals:
      - "klatch-0=backup-bucket: https://s3.example.org/backups/chat"
      - klatch-1={}
      - klatch-2={}
      - klatch-3={}
      - klatch-4={}
      - klatch-5={}
      - klatch-6={}

patches:
  - target:
      kind: StatefulSet
      name: klatch
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --config=/etc/klatch/pods/$(POD_NAME)
      - op: add # the bucket's credentials, and KLATCH_BACKUP_KEY
        path: /spec/template/spec/containers/0/envFrom/-
        value:
          secretRef:
            name: klatch
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: klatch
      spec:
        template:
          spec:
            containers:
              - name: klatch
                env:
                  - name: POD_NAME
                    valueFrom:
                      fieldRef:
                        fieldPath: metadata.name
                volumeMounts:
                  - name: pods
                    mountPath: /etc/klatch/pods
                    readOnly: true
            volumes:
              - name: pods
                configMap:
                  name: klatch-pods
