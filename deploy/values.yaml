# The chart rejects unknown or mistyped values. `muster doctor -A --config values.yaml` checks
# their combinations. A changed configuration restarts the pods. Object names are fixed, so a cluster
# can have one release, and not both a release and an overlay.

# For the `condition` of a parent chart. With false, nothing is installed.
enabled: true
# second-scheduler         schedules pods with schedulerName: muster
# replace-kube-scheduler   also default-scheduler; competes for kube-scheduler's Lease, so it is
#                          not for managed control planes
# replace-volcano          also volcano; scale volcano-scheduler to zero first. Its Queues apply,
#                          unless queues.source is None or the cluster lacks their CRD. By default,
#                          scheduling.evictions then lacks Priority and Restart
mode: second-scheduler
# More values of schedulerName to serve, such as scheduler-plugins-scheduler.
extraSchedulerNames: []
# Node labels. If set, muster places pods only on nodes that have all of them. Node autoscalers do
# not see this setting, so pods still need a nodeSelector. kube-scheduler still places the pods of
# DaemonSets there. For a label other than scheduler=muster, install the chart before you label the
# nodes, so that `muster preflight` knows the label.
dedicatedNodes: {}
# Gives muster the new pods of namespaces labelled scheduling.muster/adopt=true, with the selector
# and tolerations for dedicatedNodes. This is a MutatingAdmissionPolicy, which the API server runs
# itself, and needs Kubernetes v1.36. templates/adoption.yaml has its rules.
# - Each adopted pod gets the label scheduling.muster/adopt: "true". A pod whose nodeSelector has
#   another value for a label of dedicatedNodes gets "false", and stays with kube-scheduler.
# - A job that already runs keeps its pods. They count towards its minimum when muster places
#   replacements. A gang's head and its followers are placed one by one while any of them belongs to
#   kube-scheduler.
# - If one pod of a gang opts out, the rest start once kube-scheduler has bound it. They do not wait
#   for such a launcher or follower if it is created later.
# - The policy does not edit YuniKorn's task groups, so write the toleration there yourself.
# - Once a namespace loses the label, its new pods go to kube-scheduler again.
adoptNamespaces: false
# In those namespaces, a new Job with several pods and fewer retries ignores drained pods, and
# replaces them within ten minutes. Its pod on a dead node is then replaced only when that Node is
# deleted; see docs/install.md. A Job stays unchanged if it has a podFailurePolicy of its own,
# backoffLimitPerIndex (even 0, with which one drain fails it), restartPolicy: OnFailure, an owner
# other than a CronJob, or the label scheduling.muster/adopt: "false". So does a Job without
# completions, unless it has the annotation scheduling.muster/gang: "true". It then gets as many
# completions as pods, so it should not be resized.
# muster's own evictions need no such setting: with few exceptions, they use no retry
# (docs/preemption.md).
surviveEvictions: false
# Writes the login of whoever submits a workload into the user's label of its pods (docs/teams.md).
# This is another MutatingAdmissionPolicy; templates/users.yaml lists the kinds. It covers adopted
# namespaces, those with the label scheduling.muster/queue, and those that queues.list names.
# If the queue default lists "*", it covers all but kube-system, muster's own and the exempt ones.
nameUsers: false

image:
  # Required unless a release has set it. docs/install.md shows how to build and push the image.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  # sha256:HEX. Pins the image, whatever the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
# The architectures that the image has, such as [amd64]. muster's pods run only on such Linux nodes.
# Default: those that nodeSelector or affinity names, or else amd64 and arm64.
architectures: []

# muster, or upstream for the decisions of kube-scheduler v1.38.0.
profile: muster
featureGates: {}
verbosity: 2
extraArgs: []
# How gangs are scheduled. The keys are the arguments of GangScheduling (docs/arguments.md), apart
# from those under tenants and queues below. They override the same keys in pluginConfig.
scheduling: {}
  # muster deletes pods only for these reasons. With [], it deletes none, and loses the right to.
  # evictions: [Priority, Reclaim, TimeLimit, Restart, Move, Release]
  # A job that has waited this long reserves nodes. Never turns reservations off.
  # reserveAfter: 5m
  # Large jobs wait at most this long before they reserve nodes whose jobs have no known end.
  # drainAfter: 168h
  # Small jobs may pass a large one for up to this long. By default, the cluster's jobs decide.
  # smallJobsFirst: 256h
  # These node labels name racks and wider levels. By default, muster looks for well-known labels.
  # compactLevels: [example.com/rack, example.com/row]
  # A gang that has lacked members for this long is evicted. By default, it is evicted after 30m
  # only if its nodes are the only repair of another such gang. Never forbids that too.
  # releaseBrokenAfter: 10m
  # Movable pods are moved for a job that has waited this long. By default, none are moved.
  # consolidateAfter: 1m
  # Cluster Autoscaler is asked for all nodes of a gang at once. This also grants the permissions.
  # provisioningClassName: best-effort-atomic-scale-up.autoscaling.x-k8s.io
# The fields of these names in every scheduler profile.
plugins: {}
pluginConfig: []
# What the markers of tenants may do; SECURITY.md explains each. Added to the arguments of
# GangScheduling: placeholders (Never, WithinQuota, Always), maxPlaceholders, maxPlaceholderTimeout,
# trustGroupPriority, trustNonPreemptible, trustRuntimes.
tenants: {}
# Team queues (docs/teams.md). They are off unless source or list is set, or mode is replace-volcano.
queues:
  # ConfigMap, Volcano, KAI or None. With ConfigMap and no list, you write muster-queues yourself.
  # Default: ConfigMap for a list; else Volcano in the mode replace-volcano; else None.
  source: ""
  # The contents of queues.yaml. A change applies without a restart.
  #   - {name: vision, namespaces: [cv], guarantee: {nvidia.com/gpu: 16}}
  list: []
  # Never, Guarantee or Share. Default: Guarantee; Never for Volcano, Share for KAI.
  reclaim: ""
  # Reclaim spares the jobs that their own guarantee covers, so an owner may have to wait.
  # With false, it may evict such a job while that job's team borrows.
  protectCovered: true
  # The resources that are shared. Default: those with a guarantee.
  resources: []
  # A duration such as 168h: teams that have used less go first.
  usageHalfLife: ""
  # ByDevice (the default) counts all claims and MIG partitions as nvidia.com/gpu; ByName does not.
  countGPUs: ""
  # ByUser (the default) lets the users of a team take turns; ByAge does not.
  withinTeam: ""
  # The pod label that names the user. Default: scheduling.muster/user.
  userLabel: ""
  # A node label such as nvidia.com/gpu.product, for amounts per pool (docs/teams.md).
  # Default: kai.scheduler/node-pool for KAI, else none.
  poolLabel: ""
  # Year (the default), Quarter or Month: when the queues' allocations renew (docs/allocations.md).
  allocationPeriod: ""
  # The month in which their year begins, from 1 (the default) to 12.
  allocationFirstMonth: null
  # What an hour of a pool or GPU model counts against an allocation, as in {h100: 2}. Default: 1.
  poolWeights: {}
  # Queues do not apply to the pods of these namespaces, such as that of a GPU driver.
  exemptNamespaces: []
  # Nor do they apply to the pods with these scheduler names.
  exemptSchedulers: []
# Where queues.list limits a device, the API server refuses the pods that would get it without muster
# (docs/teams.md). Needs Kubernetes v1.30.
limitPolicy: true
# Grants the permissions for ProvisioningRequests, if only pluginConfig names their class.
provisioningRBAC: false
# Other top-level fields of the KubeSchedulerConfiguration.
config:
  clientConnection: {qps: 1000, burst: 2000}

# muster's own pods: one leads, the others stand by.
replicas: 2
priorityClassName: system-cluster-critical
resources:
  requests: {cpu: 250m, memory: 256Mi}
  limits: {memory: 4Gi}
nodeSelector: {}
# Added to the toleration for control plane nodes.
tolerations: []
# Default: prefer different nodes. The chart adds Linux and the architectures to what you set.
affinity: {}
podAnnotations: {}
# Labels for every object and pod, and for the pods alone. No selector gets them.
commonLabels: {}
podLabels: {}
# Added to the pods of the scheduler, the forecast and the view, as in a pod's spec.
# The role muster-viewer can read the view's pod, so that pod gets the values of extraEnv through a Secret.
# Its annotations and volumes stay readable.
extraEnv: []
  # - {name: NO_PROXY, value: .svc}
extraVolumes: []
  # - {name: tls, secret: {secretName: muster-tls}}
extraVolumeMounts: []
  # To serve this certificate, set extraArgs to
  # [--tls-cert-file=/etc/tls/tls.crt, --tls-private-key-file=/etc/tls/tls.key].
  # - {name: tls, mountPath: /etc/tls, readOnly: true}
# Denies those pods all other traffic.
networkPolicy:
  enabled: false
  # The peers that may reach the scheduler's port. Default: with monitoring, the namespace of its account.
  metricsFrom: []
  # The peers that may reach view.proxy, such as your ingress controller. Default: all.
  viewFrom: []
  # Egress rules. They must allow the API server, and any proxy, extender or login provider.
  # Default: the ports 53, 443 and 6443 of any address.
  egress: []
# Replaces the pods' securityContext. Default: runAsNonRoot, the seccomp profile RuntimeDefault,
# and, except on OpenShift, user and group 65532. OpenShift assigns the user, and refuses a fixed one.
# The chart recognises it by its API, so give `helm template` --api-versions security.openshift.io/v1.
# The containers always have a read-only root file system and no capabilities.
podSecurityContext: {}
# Outside kube-system, gives requests for the Lease the API server's priority level leader-election.
# On a busy API server, its renewals would otherwise queue behind muster's other requests.
# From any namespace, the chart also creates a RoleBinding in kube-system, which GKE Autopilot forbids.
flowSchema: true
# Outside kube-system, adds the ResourceQuota that GKE requires for a system priority class.
# The quota lets every pod of the namespace use that class, so keep tenants out of it.
priorityQuota: true

# A pod that writes each waiting job's place and expected start as an Event, for `kubectl describe`
# and the ConfigMap muster-jobs into each namespace that has jobs. It also stores the answers that make
# `muster jobs` quick, so enable it from 100 nodes. It can write only Events and the ConfigMaps
# muster-answers-* and muster-jobs.
forecast:
  enabled: false
  # Whether it writes muster-jobs, which tells a tenant its team's totals and the free GPUs.
  # With false, it deletes them.
  configMaps: true
  # The pause between two forecasts. Each lists the whole cluster once.
  # `muster jobs` uses the answers for 10 minutes.
  interval: 3m
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 4Gi}

# The pod muster-view-0, which shows all jobs, users and accounts in a browser (docs/shared-view.md).
# The role muster-viewer may forward its port 8080. Nothing else reaches that port, except a proxy.
view:
  enabled: false
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 4Gi}
  # A container that makes people log in. It must pass requests to http://127.0.0.1:8080, with that
  # address as their Host header. It takes image, command, args, env, envFrom, volumeMounts (of
  # extraVolumes), resources, securityContext and probes, and the port on which it listens (default 4180).
  proxy: {}
  # A proxy always gets the Service muster-view. Without a proxy, the chart refuses these two values.
  service: {}
    # type: ClusterIP
    # port: 80
    # annotations: {}
  ingress: {}
    # host: muster.example.com
    # className: traefik
    # tlsSecret: muster-view-tls
    # annotations: {}

# Service, ServiceMonitor, alerts and Grafana dashboard. Needs the Prometheus operator.
monitoring:
  enabled: false
  # Labels by which your Prometheus selects ServiceMonitors and rules.
  labels: {}
  # The account that may read /metrics.
  serviceAccount: {namespace: monitoring, name: prometheus-k8s}
  # A Secret in the release's namespace with that account's token, such as {name: scraper, key: token}.
  # By default, Prometheus reads its own token from a file (bearerTokenFile), which OpenShift refuses.
  tokenSecret: {}
  # The ServiceMonitor's tlsConfig. By default, it does not check muster's certificate.
  tlsConfig: {}
