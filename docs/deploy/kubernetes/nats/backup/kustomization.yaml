# Adds a node that runs the continuous backup, and serves no clients. See docs/run/containers.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - node.yaml

configMapGenerator:
  - name: klatch-backup
    literals:
      - KLATCH_BACKUP_BUCKET=https://s3.example.org/backups/chat

# Its pod is that of the Deployment, with one more variable.
replacements:
  - source:
      kind: Deployment
      name: klatch
      fieldPath: spec.template.spec
    targets:
      - select:
          kind: StatefulSet
          name: klatch-backup
        fieldPaths: [spec.template.spec]
  - source:
      kind: ConfigMap
      name: klatch-backup
      fieldPath: data.KLATCH_BACKUP_BUCKET
    targets:
      - select:
          kind: StatefulSet
          name: klatch-backup
        fieldPaths: ["spec.template.spec.containers.0.env.[name=KLATCH_BACKUP_BUCKET].value"]
        options:
          create: true
