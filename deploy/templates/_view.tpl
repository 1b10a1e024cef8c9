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

{{/*
Takes a text of a container, that container's name, and a dict to which it adds the text's literal parts. Prints the text
with a reference in place of each part. The kubelet does not expand what a Secret holds, so the text's own references stay.
*/}}
{{- define "muster.referToParts" -}}
{{- $parts := index . 2 }}
{{- $name := "" }}
{{- range regexFindAll `\$\$|\$\([^)]*\)|[^$]+|\$` (index . 0) -1 }}
  {{- if regexMatch `^\$\([-.\w]+\)$` . }}
    {{- $name = "" }}
    {{- . }}
  {{- else }}
    {{- if not $name }}
      {{- $name = printf "MUSTER_VALUE_%s_%d" (index $ 1) (len $parts) }}
      {{- printf "$(%s)" $name }}
    {{- end }}
    {{- $_ := set $parts $name (print (get $parts $name) (eq . "$$" | ternary "$" .)) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes a container, the names of its lists of words, and a Secret. Moves those words and its literal variables there. */}}
{{- define "muster.hideValues" -}}
{{- $container := index . 0 }}
{{- $secret := index . 2 }}
{{- $parts := dict }}
{{- $env := deepCopy ($container.env | default list) }}
{{- range $env }}
  {{- if .value }}
    {{- $_ := set . "value" (include "muster.referToParts" (list .value $container.name $parts)) }}
  {{- end }}
{{- end }}
{{- range $field := index . 1 }}
  {{- $words := list }}
  {{- range get $container $field | default list }}
    {{- $words = append $words (include "muster.referToParts" (list . $container.name $parts)) }}
    {{- $_ := set $container $field $words }}
  {{- end }}
{{- end }}
{{- /* A variable can refer only to earlier ones. */}}
{{- range $name, $part := $parts }}
  {{- $_ := set $secret.data $name (b64enc $part) }}
  {{- $env = prepend $env (dict "name" $name "valueFrom" (dict "secretKeyRef" (dict "name" $secret.metadata.name "key" $name))) }}
  {{- $_ = set $container "env" $env }}
{{- end }}
{{- end }}

{{/*
Takes the root, the scheduler's Deployment and an empty Secret. Prints the view's pod template in JSON.
The role muster-viewer reads that pod, so the values that may hold a password go into the Secret.
*/}}
{{- define "muster.viewPod" -}}
{{- $root := index . 0 }}
{{- $values := $root.Values.view }}
{{- $pod := include "muster.companion" (list $root (index . 1) "view" $values) | fromJson }}
{{- $secret := index . 2 }}
{{- /* The kubelet cannot probe a port on the pod's loopback. After a failure, it would copy the log into the pod's status. */}}
{{- $container := omit (first $pod.spec.containers) "ports" "livenessProbe" "terminationMessagePolicy" }}
{{- include "muster.hideValues" (list $container list $secret) }}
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
  {{- include "muster.hideValues" (list $proxy (list "command" "args") $secret) }}
  {{- $containers = append $containers $proxy }}
{{- end }}
{{- /* A change must replace the pod. A plain hash would let a viewer test guesses at a password quickly, so this is scrypt. */}}
{{- $settings := toJson (list (get $pod.metadata.annotations "checksum/config") $secret.data) }}
{{- $_ = set $pod.metadata.annotations "checksum/config" (derivePassword 1 "basic" $settings $root.Release.Namespace "muster-view") }}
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
{{- $secret := dict "apiVersion" "v1" "kind" "Secret" "metadata" (dict "name" "muster-view-values") "data" dict }}
{{- $pod := include "muster.viewPod" (append . $secret) | fromJson }}
{{- if $secret.data }}
  {{- include "muster.object" (list $root $secret $root.Release.Namespace) }}
{{- end }}
{{- range include "muster.viewObjects" (list $root $pod) | fromYamlArray }}
  {{- if not .metadata.annotations }}
    {{- $_ := unset .metadata "annotations" }}
  {{- end }}
  {{- include "muster.object" (list $root . $root.Release.Namespace) }}
{{- end }}
{{- end }}
