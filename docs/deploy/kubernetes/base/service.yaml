# For your Ingress or Gateway. It needs no session affinity.
apiVersion: v1
kind: Service
metadata:
  name: klatch
spec:
  selector:
    app.kubernetes.io/name: klatch
  ports:
    - name: http
      port: 80
      targetPort: http
