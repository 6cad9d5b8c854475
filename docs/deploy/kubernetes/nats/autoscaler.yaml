# More pods serve more connections and reads, not more writes: every pod applies every write.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: klatch
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: klatch
  minReplicas: 2
  maxReplicas: 12
  # Not memory: caches fill it at any load.
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 70
  behavior:
    # A new pod is busy building its search index, which must not add more pods.
    scaleUp:
      stabilizationWindowSeconds: 120
      policies:
        - type: Pods
          value: 2
          periodSeconds: 60
    # The clients of a removed pod reconnect to the others.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - type: Pods
          value: 1
          periodSeconds: 120
