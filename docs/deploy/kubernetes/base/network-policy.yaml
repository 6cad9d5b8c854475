apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: klatch
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: klatch
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8080
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: klatch
      ports:
        - port: 7946
        - port: 7946
          protocol: UDP
    # Metrics and profiles, once KLATCH_OPS_ADDR opens them.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8081
