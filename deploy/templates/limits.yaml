{{- /* The API server refuses the pods that would get a limited device without muster. */}}
{{- if not (include "muster.limitPolicyOff" .) }}
  {{- $api := "admissionregistration.k8s.io/v1" }}
  {{- range $device, $reach := include "muster.limitedDevices" ((.Values.queues | default dict).list | default list) | fromJson }}
    {{- /* The hash keeps apart the devices whose names differ only in what an object's name cannot have. */}}
    {{- $name := printf "muster-limit-%s-%s" (regexReplaceAll "[^a-z0-9]+" (lower $device) "-" | trunc 60) (sha256sum $device | trunc 4) }}
    {{- $spec := include "muster.limitPolicy" (list $ $device) | fromYaml }}
    {{- include "muster.object" (list $ (dict "apiVersion" $api "kind" "ValidatingAdmissionPolicy" "metadata" (dict "name" $name) "spec" $spec) "") }}
    {{- range $suffix, $match := include "muster.limitBindings" $reach | fromYaml }}
      {{- $binding := dict "apiVersion" $api "kind" "ValidatingAdmissionPolicyBinding" "metadata" (dict "name" (printf "%s-%s" $name $suffix))
            "spec" (dict "policyName" $name "validationActions" (list "Deny") "matchResources" $match) }}
      {{- include "muster.object" (list $ $binding "") }}
    {{- end }}
  {{- end }}
{{- end }}
