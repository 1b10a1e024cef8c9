{{- /* The API server refuses the pods that would get a limited device without muster. */}}
{{- if not (include "muster.limitPolicyOff" .) }}
  {{- range $device, $reach := include "muster.limitedDevices" ((.Values.queues | default dict).list | default list) | fromJson }}
    {{- /* The hash keeps apart the devices whose names differ only in what an object's name cannot have. */}}
    {{- $name := printf "muster-limit-%s-%s" (regexReplaceAll "[^a-z0-9]+" (lower $device) "-" | trunc 60) (sha256sum $device | trunc 4) }}
    {{- $spec := include "muster.limitPolicy" (list $ $device) | fromYaml }}
    {{- include "muster.admissionObject" (list $ "ValidatingAdmissionPolicy" $name $spec) }}
    {{- range $suffix, $match := include "muster.limitBindings" $reach | fromYaml }}
      {{- $binding := dict "policyName" $name "validationActions" (list "Deny") "matchResources" $match }}
      {{- include "muster.admissionObject" (list $ "ValidatingAdmissionPolicyBinding" (printf "%s-%s" $name $suffix) $binding) }}
    {{- end }}
  {{- end }}
{{- end }}
