# Gives each pod a name, such as klatch-0.klatch-peers.
apiVersion: v1
kind: Service
metadata:
  name: klatch-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node is not ready until it has found the others
  selector:
    app.kubernetes.io/name: klatch
  ports:
    - name: cluster
      port: 7946
