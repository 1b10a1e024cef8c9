#!/bin/sh
# volumes.sh - ReadWriteOncePod claims, and bindings that wait for a volume in vain.
set -eu
. tests/support/expect.sh

# claim NAME MODE
claim() {
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec: {accessModes: [$2], capacity: {storage: 1Gi}, nfs: {server: s, path: /$1}, claimRef: {namespace: default, name: $1}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: $1, annotations: {pv.kubernetes.io/bind-completed: "yes"}}
spec: {accessModes: [$2], resources: {requests: {storage: 1Gi}}, volumeName: $1}
status: {phase: Bound}
END
}

# pod NAME CLAIM...
pod() {
    printf -- '---\napiVersion: v1\nkind: Pod\nmetadata: {name: %s}\n' "$1"
    printf 'spec:\n  containers: [{name: c, image: i}]\n  volumes:\n'
    shift
    for name; do echo "  - {name: $name, persistentVolumeClaim: {claimName: $name}}"; done
}

# One pod at a time, whichever other claims the pods share.
for claims in "once" "once shared" "shared once"; do
    {
        claim once ReadWriteOncePod
        claim shared ReadWriteMany
        pod a shared
        # shellcheck disable=SC2086
        for writer in b c d; do pod $writer $claims; done
    } >in.yaml
    for profile in muster upstream; do
        expect 3 "pods: 2 bound, 2 pending" simulate -f in.yaml --nodes 4:cpu=4 --profile $profile
    done
done

# A binding that times out frees the node and ends a nomination. Pod b is tried once for both, as by kube-scheduler.
cat >in.yaml <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: late}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: stuck}
spec:
  {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, storageClassName: late, nfs: {server: s, path: /},
   claimRef: {namespace: default, name: stuck}}
status: {phase: Bound}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: stuck}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: late}
---
apiVersion: v1
kind: Pod
metadata: {name: a}
spec: {containers: [{name: c, image: i}], volumes: [{name: v, persistentVolumeClaim: {claimName: stuck}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: b}
spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 5}}}]}
END
cat >config.yaml <<END
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{pluginConfig: [{name: VolumeBinding, args: {bindTimeoutSeconds: 2}}]}]
END
expect 3 "deadline exceeded" simulate -f in.yaml --config config.yaml --nodes 1:cpu=4 --profile upstream -o effects --until 3s
check "b is tried at its arrival and after the timeout" [ "$(grep -c '"attempt".*default/b' out)" -eq 2 ]
finish
