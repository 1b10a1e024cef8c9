{{/* The web view for everyone. muster listens only on its pod's loopback, so a Service can lead only to a proxy. */}}

{{/* A token that the API server mounts would also reach the proxy, which faces the network. */}}
{{- define "muster.viewToken" -}}
name: view-token
projected:
  defaultMode: 420
  sources:
  - serviceAccountToken: {path: token, expirationSeconds: 3600}
  - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
  - downwardAPI: {items: [{path: namespace, fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}]}
{{- end }}

{{/* Takes view.proxy. Prints what the proxy's container has unless that value says otherwise. */}}
{{- define "muster.viewProxy" -}}
name: proxy
ports: [{name: proxy, containerPort: {{ .port | default 4180 }}, protocol: TCP}]
readinessProbe: {tcpSocket: {port: proxy}}
resources:
  requests: {cpu: 10m, memory: 32Mi}
  limits: {memory: 512Mi}
{{- end }}

{{/* Takes the root and the scheduler's Deployment. Prints the view's pod template in JSON. */}}
{{- define "muster.viewPod" -}}
{{- $root := index . 0 }}
{{- $values := $root.Values.view }}
{{- $pod := include "muster.companion" (list $root (index . 1) "view" $values) | fromJson }}
{{- /* The kubelet cannot probe a port on the pod's loopback. */}}
{{- $container := omit (first $pod.spec.containers) "ports" "livenessProbe" }}
{{- $args := list "--shared" "--port=8080" }}
{{- range $container.args }}
  {{- if regexMatch "^--(config|profile|feature-gates)=" . }}
    {{- $args = append $args . }}
  {{- end }}
{{- end }}
{{- $_ := set $container "command" (list "muster" "ui") }}
{{- $_ = set $container "args" $args }}
{{- $mount := dict "name" "view-token" "mountPath" "/var/run/secrets/kubernetes.io/serviceaccount" "readOnly" true }}
{{- $_ = set $container "volumeMounts" (append $container.volumeMounts $mount) }}
{{- $_ = set $pod.spec "volumes" (append $pod.spec.volumes (include "muster.viewToken" . | fromYaml)) }}
{{- $_ = set $pod.spec "automountServiceAccountToken" false }}

{{- $containers := list $container }}
{{- with $values.proxy }}
  {{- $proxy := set (include "muster.viewProxy" . | fromYaml) "securityContext" $container.securityContext }}
  {{- range $key, $value := omit . "port" }}
    {{- $_ := set $proxy $key $value }}
  {{- end }}
  {{- $containers = append $containers $proxy }}
{{- end }}
{{- $_ = set $pod.spec "containers" $containers }}
{{- toJson $pod }}
{{- end }}

{{/* Takes the root and the pod template. A StatefulSet gives its pod a fixed name, to which a role can be limited. */}}
{{- define "muster.viewObjects" }}
{{- $root := index . 0 }}
{{- $values := $root.Values.view }}
{{- $labels := pick (index . 1).metadata.labels "app.kubernetes.io/name" "app.kubernetes.io/component" | toJson }}
- apiVersion: v1
  kind: ServiceAccount
  metadata: {name: muster-view}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: muster-view}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: muster-reader}
  subjects: [{kind: ServiceAccount, name: muster-view, namespace: {{ quote $root.Release.Namespace }}}]
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: muster-view, labels: {{ $labels }}}
  spec:
    replicas: {{ min 1 $root.Values.replicas }}
    serviceName: muster-view
    # By default, an upgrade would not replace a pod that never became ready.
    podManagementPolicy: Parallel
    selector: {matchLabels: {{ $labels }}}
    template: {{ index . 1 | toJson }}
{{- if $values.proxy }}
{{- $service := $values.service | default dict }}
- apiVersion: v1
  kind: Service
  metadata: {name: muster-view, labels: {{ $labels }}, annotations: {{ include "muster.strings" $service.annotations }}}
  spec:
    type: {{ $service.type | default "ClusterIP" }}
    selector: {{ $labels }}
    ports: [{name: proxy, port: {{ $service.port | default 80 }}, targetPort: proxy, protocol: TCP}]
{{- end }}
{{- with $values.ingress }}
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: muster-view, labels: {{ $labels }}, annotations: {{ include "muster.strings" .annotations }}}
  spec:
    {{- with .className }}
    ingressClassName: {{ quote . }}
    {{- end }}
    {{- if .tlsSecret }}
    tls: [{hosts: [{{ quote .host }}], secretName: {{ quote .tlsSecret }}}]
    {{- end }}
    rules:
    - host: {{ quote .host }}
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: muster-view, port: {name: proxy}}}}]
{{- end }}
{{- end }}

{{/* Takes the root and the scheduler's Deployment. */}}
{{- define "muster.view" }}
{{- $root := index . 0 }}
{{- $values := $root.Values.view }}
{{- if and (or $values.service $values.ingress) (not $values.proxy) }}
  {{- fail "view.service and view.ingress need view.proxy, because the view has no login of its own; see docs/shared-view.md" }}
{{- end }}
{{- $proxy := $values.proxy | default dict }}
{{- if eq (toString $proxy.port) "8080" }}
  {{- fail "view.proxy.port: muster itself uses 8080 in this pod" }}
{{- end }}
{{- range include "muster.viewObjects" (list $root (include "muster.viewPod" . | fromJson)) | fromYamlArray }}
  {{- if not .metadata.annotations }}
    {{- $_ := unset .metadata "annotations" }}
  {{- end }}
  {{- include "muster.object" (list $root . $root.Release.Namespace) }}
{{- end }}
{{- end }}
