# Two replicas: one leads, the other waits with everything in memory.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: muster
spec:
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: muster
      app.kubernetes.io/component: scheduler
  strategy:
    rollingUpdate: {maxUnavailable: 1, maxSurge: 1}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: muster
        app.kubernetes.io/component: scheduler
    spec:
      serviceAccountName: muster
      priorityClassName: system-cluster-critical
      # Up to 25 s for pending writes and 10 s to release the Lease.
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      affinity:
        # Kubernetes does not compare an image's platforms with the node's.
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - {key: kubernetes.io/os, operator: In, values: [linux]}
              - {key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: muster
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        operator: Exists
        effect: NoSchedule
      containers:
      - name: muster
        image: muster:latest
        terminationMessagePolicy: FallbackToLogsOnError
        command: [muster, scheduler]
        args:
        - --config=/etc/muster/scheduler.yaml
        - --bind-address=0.0.0.0
        - --secure-port=10259
        - -v=2
        env:
        # A crash leaves a note for the next start. /dev/shm belongs to the pod and is writable.
        # An emptyDir would make `kubectl drain` refuse the pod.
        - {name: MUSTER_CRASH_DIR, value: /dev/shm}
        ports:
        - name: https
          containerPort: 10259
        # Until the first lists are told; a cluster of 100,000 pods takes its time.
        startupProbe:
          httpGet: {scheme: HTTPS, port: https, path: /readyz}
          periodSeconds: 2
          failureThreshold: 150
        readinessProbe:
          httpGet: {scheme: HTTPS, port: https, path: /readyz}
          periodSeconds: 5
          timeoutSeconds: 5
        livenessProbe:
          httpGet: {scheme: HTTPS, port: https, path: /livez}
          periodSeconds: 10
          timeoutSeconds: 15
          failureThreshold: 6
        resources:
          requests: {cpu: 250m, memory: 256Mi}
          limits: {memory: 4Gi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - name: config
          mountPath: /etc/muster
          readOnly: true
      volumes:
      - name: config
        configMap:
          name: muster-config
