apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: checkpoints
spec:
  storageClassName: shared  # volume
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 10Gi}
