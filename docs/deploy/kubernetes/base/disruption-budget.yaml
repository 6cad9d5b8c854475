apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: klatch
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: klatch
