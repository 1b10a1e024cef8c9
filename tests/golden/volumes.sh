#!/bin/sh
# volumes.sh - a ReadWriteOncePod claim goes to one pod at a time, whichever other claims its pods share.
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
finish
