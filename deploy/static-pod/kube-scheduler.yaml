# muster as the scheduler of a kubeadm control plane: goes to /etc/kubernetes/manifests in place of
# kubeadm's file of this name, scheduler.yaml beside it to /etc/kubernetes/muster-scheduler.yaml.
apiVersion: v1
kind: Pod
metadata:
  name: kube-scheduler
  namespace: kube-system
  labels: {component: kube-scheduler, tier: control-plane, app.kubernetes.io/name: muster}
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  terminationGracePeriodSeconds: 40
  securityContext:
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: kube-scheduler
    image: muster:0.13.0
    imagePullPolicy: IfNotPresent
    terminationMessagePolicy: FallbackToLogsOnError
    command: [muster, scheduler]
    args:
    - --config=/etc/kubernetes/muster-scheduler.yaml
    - --authentication-kubeconfig=/etc/kubernetes/scheduler.conf
    - --authorization-kubeconfig=/etc/kubernetes/scheduler.conf
    - --bind-address=127.0.0.1
    - --secure-port=10259
    - -v=2
    env:
    # A crash leaves a note for the next start. /dev/shm belongs to the pod and is writable.
    - {name: MUSTER_CRASH_DIR, value: /dev/shm}
    startupProbe:
      httpGet: {scheme: HTTPS, host: 127.0.0.1, port: 10259, path: /livez}
      periodSeconds: 10
      failureThreshold: 24
      timeoutSeconds: 15
    readinessProbe:
      httpGet: {scheme: HTTPS, host: 127.0.0.1, port: 10259, path: /readyz}
      periodSeconds: 1
      failureThreshold: 3
      timeoutSeconds: 15
    livenessProbe:
      httpGet: {scheme: HTTPS, host: 127.0.0.1, port: 10259, path: /livez}
      periodSeconds: 10
      failureThreshold: 8
      timeoutSeconds: 15
    resources:
      requests: {cpu: 100m, memory: 256Mi}
    securityContext:
      # scheduler.conf is readable by root alone.
      runAsUser: 0
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
    volumeMounts:
    - {name: kubeconfig, mountPath: /etc/kubernetes/scheduler.conf, readOnly: true}
    - {name: config, mountPath: /etc/kubernetes/muster-scheduler.yaml, readOnly: true}
  volumes:
  - name: kubeconfig
    hostPath: {path: /etc/kubernetes/scheduler.conf, type: FileOrCreate}
  - name: config
    hostPath: {path: /etc/kubernetes/muster-scheduler.yaml, type: FileOrCreate}
