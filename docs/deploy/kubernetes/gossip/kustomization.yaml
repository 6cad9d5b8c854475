# Three nodes with a volume each, which replicate among themselves. See docs/run/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../base
  - peers.yaml
  - statefulset.yaml

# The continuous backup. Set its bucket in backup/kustomization.yaml.
# components: [backup]

images:
  - name: klatch
    newName: registry.example.org/klatch
    newTag: VERSION

# Any setting of docs/reference/flags.md. A change replaces the pods, one at a time.
configMapGenerator:
  - name: klatch
    literals:
      # Where people open the web client, such as https://chat.example.org.
      - KLATCH_PUBLIC_URL=
      # The network of your ingress. Without it all clients share one address, and its limits.
      - KLATCH_TRUSTED_PROXIES=none
      # :8081 lets Prometheus in. It also serves profiles, so your cluster must enforce NetworkPolicy.
      - KLATCH_OPS_ADDR=127.0.0.1:8081
      - KLATCH_MAX_UPLOAD=32Mi
      - KLATCH_LOG_FORMAT=json
