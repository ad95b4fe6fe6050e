{{- with .Values }}
{{- if ne (eq .shape "shared") (regexMatch "^(postgres|postgresql|kafka)://" .engine) }}
  {{- fail "shape: shared and engine: postgres://... or kafka://... go together: set both, or neither" }}
{{- end }}
{{- if regexMatch "://[^/@?]*:[^/@?]*@|[?&]password=" .engine }}
  {{- fail "engine has a password, which every reader of pods would see: put it into the Secret of secrets.env" }}
{{- end }}
{{- if and (eq .shape "hosts") (lt (int .replicas) 3) }}
  {{- fail "shape: hosts needs 3 or more replicas, since more than half of them must run" }}
{{- end }}
{{- if and .backup.restore (not .backup.claim) }}
  {{- fail "backup.restore needs backup.claim, the volume with the copies" }}
{{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "pawl.name" .) }}
{{- if ne (dig "metadata" "annotations" "pawl/engine" "" .) (printf "%s of %s" $.Values.shape (include "pawl.replicas" $)) }}
  {{- fail "the shape and the number of hosts cannot change: restore a backup into a new release" }}
{{- end }}
{{- end }}
