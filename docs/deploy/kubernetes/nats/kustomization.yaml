# Stateless nodes on NATS JetStream and a bucket, with an autoscaler. See docs/run/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../base
  - deployment.yaml
  - autoscaler.yaml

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
      - KLATCH_NATS=nats://nats:4222
      - KLATCH_FILES_BUCKET=https://s3.example.org/chat
      # Files of the optional Secret klatch-nats.
      # - KLATCH_NATS_CREDS=/etc/klatch/nats/user.creds
      # - KLATCH_NATS_CA=/etc/klatch/nats/ca.crt
      # Where people open the web client, such as https://chat.example.org.
      - KLATCH_PUBLIC_URL=
      # The network of your ingress. Without it all clients share one address, and its limits.
      - KLATCH_TRUSTED_PROXIES=none
      # :8081 lets Prometheus in. It also serves profiles, so your cluster must enforce NetworkPolicy.
      - KLATCH_OPS_ADDR=127.0.0.1:8081
      - KLATCH_MAX_UPLOAD=32Mi
      - KLATCH_LOG_FORMAT=json
