kind: PodList
apiVersion: v1
items:
- a: 1
- b: [2]
- c: |
    x
- d: &e 4
- f: *e
---
a: 1
