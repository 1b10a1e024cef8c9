# bash completion for muster; made by `muster completion bash`

_muster() {
    local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD-1]}
    local command= words i
    local names=' jobs explain history top ui doctor simulate preflight scheduler config forecast status snapshot version completion help '
    local before_value=' = --namespace -n --team --user -u --state --node --selector -l --interval --output -o --filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --config --profile --feature-gates --seed --verbosity -v --log-format -s --since -S --until -E --by --trace --user-label --trace-column --trace-format --sort-by --port --refresh --max-attempts --deletions --record --replay --size-for --compare --reruns --movable --move-cost --checkpoint-interval --to --scheduler-name --identity --write-config-to --master --bind-address --secure-port --cert-dir --tls-cert-file --tls-private-key-file --tls-cipher-suites --tls-min-version --client-ca-file --authentication-kubeconfig --authentication-token-webhook-cache-ttl --authorization-kubeconfig --authorization-always-allow-paths --authorization-webhook-cache-authorized-ttl --authorization-webhook-cache-unauthorized-ttl --requestheader-client-ca-file --requestheader-allowed-names --requestheader-username-headers --requestheader-uid-headers --requestheader-group-headers --requestheader-extra-headers-prefix --leader-elect-lease-duration --leader-elect-renew-deadline --leader-elect-retry-period --leader-elect-resource-lock --leader-elect-resource-name --leader-elect-resource-namespace --kube-api-qps --kube-api-burst --pod-max-in-unschedulable-pods-duration --logging-format --kube-api-content-type --vmodule --log-flush-frequency --http2-max-streams-per-connection --tls-sni-cert-key --show-hidden-metrics-for-version --allow-metric-labels --allow-metric-labels-manifest --disabled-metrics --emulated-version --min-compatibility-version '
    local before_file=' --filename -f --kubeconfig --queues --config --trace --record --replay --write-config-to --cert-dir --tls-cert-file --tls-private-key-file --client-ca-file --authentication-kubeconfig --authorization-kubeconfig --requestheader-client-ca-file '
    for ((i = 1; i < COMP_CWORD; i++)); do
        [[ $before_value == *" ${COMP_WORDS[i-1]} "* ]] && continue
        [[ $names == *" ${COMP_WORDS[i]} "* ]] || continue
        command=${COMP_WORDS[i]}
        break
    done
    if [[ -z $command ]]; then
        COMPREPLY=()
        if [[ $before_file == *" $prev "* ]]; then
            COMPREPLY=($(compgen -f -- "$cur"))
        elif [[ $before_value != *" $prev "* ]]; then
            COMPREPLY=($(compgen -W "$names" -- "$cur"))
        fi
        return
    fi
    case $command:$prev in
    jobs:--namespace | jobs:-n)
        COMPREPLY=()
        return
        ;;
    jobs:--team)
        COMPREPLY=()
        return
        ;;
    jobs:--user | jobs:-u)
        COMPREPLY=()
        return
        ;;
    jobs:--state)
        COMPREPLY=($(compgen -P "${cur%"${cur##*,}"}" -W "running ending starting failing partial waiting pending suspended evicted" -- "${cur##*,}"))
        return
        ;;
    jobs:--node)
        COMPREPLY=()
        return
        ;;
    jobs:--selector | jobs:-l)
        COMPREPLY=()
        return
        ;;
    jobs:--interval)
        COMPREPLY=()
        return
        ;;
    jobs:--output | jobs:-o)
        COMPREPLY=($(compgen -W "table wide json yaml name" -- "$cur"))
        return
        ;;
    jobs:--filename | jobs:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    jobs:--nodes)
        COMPREPLY=()
        return
        ;;
    jobs:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    jobs:--context)
        COMPREPLY=()
        return
        ;;
    jobs:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    jobs:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    jobs:--pool-label)
        COMPREPLY=()
        return
        ;;
    jobs:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    jobs:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    jobs:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    jobs:--feature-gates)
        COMPREPLY=()
        return
        ;;
    jobs:--seed)
        COMPREPLY=()
        return
        ;;
    jobs:--verbosity | jobs:-v)
        COMPREPLY=()
        return
        ;;
    jobs:--log-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    explain:--filename | explain:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    explain:--nodes)
        COMPREPLY=()
        return
        ;;
    explain:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    explain:--context)
        COMPREPLY=()
        return
        ;;
    explain:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    explain:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    explain:--pool-label)
        COMPREPLY=()
        return
        ;;
    explain:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    explain:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    explain:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    explain:--feature-gates)
        COMPREPLY=()
        return
        ;;
    explain:--seed)
        COMPREPLY=()
        return
        ;;
    explain:--verbosity | explain:-v)
        COMPREPLY=()
        return
        ;;
    explain:--log-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    explain:--namespace | explain:-n)
        COMPREPLY=()
        return
        ;;
    explain:--output | explain:-o)
        COMPREPLY=($(compgen -W "table wide json yaml text" -- "$cur"))
        return
        ;;
    history:--namespace | history:-n)
        COMPREPLY=()
        return
        ;;
    history:--user | history:-u)
        COMPREPLY=()
        return
        ;;
    history:--team)
        COMPREPLY=()
        return
        ;;
    history:--state | history:-s)
        COMPREPLY=($(compgen -P "${cur%"${cur##*,}"}" -W "completed failed cancelled timeout outofmemory nodelost evicted requeued unfinished running preempted out_of_memory node_fail" -- "${cur##*,}"))
        return
        ;;
    history:--since | history:-S)
        COMPREPLY=()
        return
        ;;
    history:--until | history:-E)
        COMPREPLY=()
        return
        ;;
    history:--by)
        COMPREPLY=($(compgen -P "${cur%"${cur##*,}"}" -W "user team month model" -- "${cur##*,}"))
        return
        ;;
    history:--output | history:-o)
        COMPREPLY=($(compgen -W "table wide json yaml csv name html" -- "$cur"))
        return
        ;;
    history:--trace | history:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    history:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    history:--user-label)
        COMPREPLY=()
        return
        ;;
    history:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    history:--trace-column)
        COMPREPLY=()
        return
        ;;
    history:--trace-format)
        COMPREPLY=($(compgen -W "day-first month-first decimal-point decimal-comma" -- "$cur"))
        return
        ;;
    history:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    history:--context)
        COMPREPLY=()
        return
        ;;
    top:--by)
        COMPREPLY=()
        return
        ;;
    top:--sort-by)
        COMPREPLY=()
        return
        ;;
    top:--namespace | top:-n)
        COMPREPLY=()
        return
        ;;
    top:--filename | top:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    top:--nodes)
        COMPREPLY=()
        return
        ;;
    top:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    top:--context)
        COMPREPLY=()
        return
        ;;
    top:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    top:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    top:--pool-label)
        COMPREPLY=()
        return
        ;;
    top:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    top:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    top:--output | top:-o)
        COMPREPLY=($(compgen -W "table wide json yaml" -- "$cur"))
        return
        ;;
    ui:--filename | ui:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    ui:--nodes)
        COMPREPLY=()
        return
        ;;
    ui:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    ui:--context)
        COMPREPLY=()
        return
        ;;
    ui:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    ui:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    ui:--pool-label)
        COMPREPLY=()
        return
        ;;
    ui:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    ui:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    ui:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    ui:--feature-gates)
        COMPREPLY=()
        return
        ;;
    ui:--seed)
        COMPREPLY=()
        return
        ;;
    ui:--verbosity | ui:-v)
        COMPREPLY=()
        return
        ;;
    ui:--log-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    ui:--port)
        COMPREPLY=()
        return
        ;;
    ui:--refresh)
        COMPREPLY=()
        return
        ;;
    doctor:--filename | doctor:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    doctor:--nodes)
        COMPREPLY=()
        return
        ;;
    doctor:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    doctor:--context)
        COMPREPLY=()
        return
        ;;
    doctor:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    doctor:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    doctor:--pool-label)
        COMPREPLY=()
        return
        ;;
    doctor:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    doctor:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    doctor:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    doctor:--feature-gates)
        COMPREPLY=()
        return
        ;;
    doctor:--seed)
        COMPREPLY=()
        return
        ;;
    doctor:--verbosity | doctor:-v)
        COMPREPLY=()
        return
        ;;
    doctor:--log-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    doctor:--namespace | doctor:-n)
        COMPREPLY=()
        return
        ;;
    doctor:--output | doctor:-o)
        COMPREPLY=($(compgen -W "table wide json yaml" -- "$cur"))
        return
        ;;
    simulate:--filename | simulate:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--nodes)
        COMPREPLY=()
        return
        ;;
    simulate:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--context)
        COMPREPLY=()
        return
        ;;
    simulate:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    simulate:--pool-label)
        COMPREPLY=()
        return
        ;;
    simulate:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    simulate:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    simulate:--feature-gates)
        COMPREPLY=()
        return
        ;;
    simulate:--seed)
        COMPREPLY=()
        return
        ;;
    simulate:--verbosity | simulate:-v)
        COMPREPLY=()
        return
        ;;
    simulate:--log-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    simulate:--until)
        COMPREPLY=()
        return
        ;;
    simulate:--max-attempts)
        COMPREPLY=()
        return
        ;;
    simulate:--deletions)
        COMPREPLY=($(compgen -W "graceful instant" -- "$cur"))
        return
        ;;
    simulate:--output | simulate:-o)
        COMPREPLY=($(compgen -W "table wide json yaml effects html" -- "$cur"))
        return
        ;;
    simulate:--record)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--replay)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--trace)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    simulate:--size-for)
        COMPREPLY=()
        return
        ;;
    simulate:--compare)
        COMPREPLY=()
        return
        ;;
    simulate:--reruns)
        COMPREPLY=()
        return
        ;;
    simulate:--movable)
        COMPREPLY=()
        return
        ;;
    simulate:--move-cost)
        COMPREPLY=()
        return
        ;;
    simulate:--checkpoint-interval)
        COMPREPLY=()
        return
        ;;
    simulate:--trace-column)
        COMPREPLY=()
        return
        ;;
    simulate:--trace-format)
        COMPREPLY=($(compgen -W "day-first month-first decimal-point decimal-comma" -- "$cur"))
        return
        ;;
    preflight:--to)
        COMPREPLY=()
        return
        ;;
    preflight:--scheduler-name)
        COMPREPLY=()
        return
        ;;
    preflight:--identity)
        COMPREPLY=()
        return
        ;;
    preflight:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    preflight:--filename | preflight:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    preflight:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    preflight:--context)
        COMPREPLY=()
        return
        ;;
    preflight:--output | preflight:-o)
        COMPREPLY=($(compgen -W "table wide json yaml" -- "$cur"))
        return
        ;;
    scheduler:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--write-config-to)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--master)
        COMPREPLY=()
        return
        ;;
    scheduler:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    scheduler:--record)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--seed)
        COMPREPLY=()
        return
        ;;
    scheduler:--feature-gates)
        COMPREPLY=()
        return
        ;;
    scheduler:--bind-address)
        COMPREPLY=()
        return
        ;;
    scheduler:--secure-port)
        COMPREPLY=()
        return
        ;;
    scheduler:--cert-dir)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--tls-cert-file)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--tls-private-key-file)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--tls-cipher-suites)
        COMPREPLY=()
        return
        ;;
    scheduler:--tls-min-version)
        COMPREPLY=($(compgen -W "VersionTLS12 VersionTLS13" -- "$cur"))
        return
        ;;
    scheduler:--client-ca-file)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--authentication-kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--authentication-token-webhook-cache-ttl)
        COMPREPLY=()
        return
        ;;
    scheduler:--authorization-kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--authorization-always-allow-paths)
        COMPREPLY=()
        return
        ;;
    scheduler:--authorization-webhook-cache-authorized-ttl)
        COMPREPLY=()
        return
        ;;
    scheduler:--authorization-webhook-cache-unauthorized-ttl)
        COMPREPLY=()
        return
        ;;
    scheduler:--requestheader-client-ca-file)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    scheduler:--requestheader-allowed-names)
        COMPREPLY=()
        return
        ;;
    scheduler:--requestheader-username-headers)
        COMPREPLY=()
        return
        ;;
    scheduler:--requestheader-uid-headers)
        COMPREPLY=()
        return
        ;;
    scheduler:--requestheader-group-headers)
        COMPREPLY=()
        return
        ;;
    scheduler:--requestheader-extra-headers-prefix)
        COMPREPLY=()
        return
        ;;
    scheduler:--leader-elect-lease-duration)
        COMPREPLY=()
        return
        ;;
    scheduler:--leader-elect-renew-deadline)
        COMPREPLY=()
        return
        ;;
    scheduler:--leader-elect-retry-period)
        COMPREPLY=()
        return
        ;;
    scheduler:--leader-elect-resource-lock)
        COMPREPLY=()
        return
        ;;
    scheduler:--leader-elect-resource-name)
        COMPREPLY=()
        return
        ;;
    scheduler:--leader-elect-resource-namespace)
        COMPREPLY=()
        return
        ;;
    scheduler:--kube-api-qps)
        COMPREPLY=()
        return
        ;;
    scheduler:--kube-api-burst)
        COMPREPLY=()
        return
        ;;
    scheduler:--pod-max-in-unschedulable-pods-duration)
        COMPREPLY=()
        return
        ;;
    scheduler:--v | scheduler:-v)
        COMPREPLY=()
        return
        ;;
    scheduler:--logging-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    scheduler:--kube-api-content-type)
        COMPREPLY=()
        return
        ;;
    scheduler:--vmodule)
        COMPREPLY=()
        return
        ;;
    scheduler:--log-flush-frequency)
        COMPREPLY=()
        return
        ;;
    scheduler:--http2-max-streams-per-connection)
        COMPREPLY=()
        return
        ;;
    scheduler:--tls-sni-cert-key)
        COMPREPLY=()
        return
        ;;
    scheduler:--show-hidden-metrics-for-version)
        COMPREPLY=()
        return
        ;;
    scheduler:--allow-metric-labels)
        COMPREPLY=()
        return
        ;;
    scheduler:--allow-metric-labels-manifest)
        COMPREPLY=()
        return
        ;;
    scheduler:--disabled-metrics)
        COMPREPLY=()
        return
        ;;
    scheduler:--emulated-version)
        COMPREPLY=()
        return
        ;;
    scheduler:--min-compatibility-version)
        COMPREPLY=()
        return
        ;;
    config:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    config:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    config:--feature-gates)
        COMPREPLY=()
        return
        ;;
    config:--output | config:-o)
        COMPREPLY=($(compgen -W "table wide json yaml text" -- "$cur"))
        return
        ;;
    config:check)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    forecast:--filename | forecast:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    forecast:--nodes)
        COMPREPLY=()
        return
        ;;
    forecast:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    forecast:--context)
        COMPREPLY=()
        return
        ;;
    forecast:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    forecast:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    forecast:--pool-label)
        COMPREPLY=()
        return
        ;;
    forecast:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    forecast:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    forecast:--profile)
        COMPREPLY=($(compgen -W "muster upstream" -- "$cur"))
        return
        ;;
    forecast:--feature-gates)
        COMPREPLY=()
        return
        ;;
    forecast:--seed)
        COMPREPLY=()
        return
        ;;
    forecast:--verbosity | forecast:-v)
        COMPREPLY=()
        return
        ;;
    forecast:--log-format)
        COMPREPLY=($(compgen -W "text json" -- "$cur"))
        return
        ;;
    forecast:--namespace | forecast:-n)
        COMPREPLY=()
        return
        ;;
    forecast:--until)
        COMPREPLY=()
        return
        ;;
    forecast:--interval)
        COMPREPLY=()
        return
        ;;
    forecast:--secure-port)
        COMPREPLY=()
        return
        ;;
    forecast:--bind-address)
        COMPREPLY=()
        return
        ;;
    forecast:--output | forecast:-o)
        COMPREPLY=($(compgen -W "table wide json yaml" -- "$cur"))
        return
        ;;
    status:--namespace | status:-n)
        COMPREPLY=()
        return
        ;;
    status:--filename | status:-f)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    status:--nodes)
        COMPREPLY=()
        return
        ;;
    status:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    status:--context)
        COMPREPLY=()
        return
        ;;
    status:--queues)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    status:--scheduler-namespace)
        COMPREPLY=()
        return
        ;;
    status:--pool-label)
        COMPREPLY=()
        return
        ;;
    status:--reclaim)
        COMPREPLY=($(compgen -W "Never Guarantee Share" -- "$cur"))
        return
        ;;
    status:--config)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    status:--interval)
        COMPREPLY=()
        return
        ;;
    status:--output | status:-o)
        COMPREPLY=($(compgen -W "table wide json yaml" -- "$cur"))
        return
        ;;
    snapshot:--kubeconfig)
        COMPREPLY=($(compgen -f -- "$cur"))
        return
        ;;
    snapshot:--context)
        COMPREPLY=()
        return
        ;;
    snapshot:--output | snapshot:-o)
        COMPREPLY=($(compgen -W "yaml json" -- "$cur"))
        return
        ;;
    esac
    case $command in
    jobs) words="--namespace -n --all-namespaces -A --team --user -u --state --node --selector -l --fresh --watch -w --interval --output -o --no-headers --filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --no-expand --extenders --config --profile --feature-gates --seed --verbosity -v --log-format --help" ;;
    explain) words="--filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --no-expand --extenders --config --profile --feature-gates --seed --verbosity -v --log-format --namespace -n --all-namespaces -A --scores --all-plugins --preemption --all-remedies --fresh --output -o --help" ;;
    history) words="--namespace -n --all-namespaces -A --user -u --team --state -s --since -S --until -E --by --output -o --no-headers --trace -f --queues --user-label --scheduler-namespace --trace-column --trace-format --kubeconfig --context --help" ;;
    top) words="--unavailable --by --sort-by --namespace -n --all-namespaces -A --filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --config --output -o --no-headers nodes users groups namespaces queues --help" ;;
    ui) words="--filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --no-expand --extenders --config --profile --feature-gates --seed --verbosity -v --log-format --port --refresh --shared --help" ;;
    doctor) words="--filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --no-expand --extenders --config --profile --feature-gates --seed --verbosity -v --log-format --namespace -n --all-namespaces -A --all-remedies --output -o --help" ;;
    simulate) words="--filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --no-expand --extenders --config --profile --feature-gates --seed --verbosity -v --log-format --until --max-attempts --deletions --output -o --explain --timing --record --replay --trace --size-for --compare --reruns --all-jobs --movable --move-cost --checkpoint-interval --trace-column --trace-format --help" ;;
    preflight) words="--to --scheduler-name --identity --config --filename -f --kubeconfig --context --output -o --help" ;;
    scheduler) words="--config --write-config-to --kubeconfig --master --profile --dry-run --extenders --record --seed --feature-gates --bind-address --secure-port --cert-dir --tls-cert-file --tls-private-key-file --tls-cipher-suites --tls-min-version --client-ca-file --authentication-kubeconfig --authentication-skip-lookup --authentication-tolerate-lookup-failure --authentication-token-webhook-cache-ttl --authorization-kubeconfig --authorization-always-allow-paths --authorization-webhook-cache-authorized-ttl --authorization-webhook-cache-unauthorized-ttl --requestheader-client-ca-file --requestheader-allowed-names --requestheader-username-headers --requestheader-uid-headers --requestheader-group-headers --requestheader-extra-headers-prefix --leader-elect --leader-elect-lease-duration --leader-elect-renew-deadline --leader-elect-retry-period --leader-elect-resource-lock --leader-elect-resource-name --leader-elect-resource-namespace --kube-api-qps --kube-api-burst --pod-max-in-unschedulable-pods-duration --v -v --logging-format --kube-api-content-type --profiling --contention-profiling --vmodule --log-flush-frequency --http2-max-streams-per-connection --disable-http2-serving --permit-port-sharing --permit-address-sharing --tls-sni-cert-key --show-hidden-metrics-for-version --allow-metric-labels --allow-metric-labels-manifest --disabled-metrics --emulated-version --min-compatibility-version --help" ;;
    config) words="--config --profile --feature-gates --output -o check show --help" ;;
    forecast) words="--filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --no-expand --extenders --config --profile --feature-gates --seed --verbosity -v --log-format --namespace -n --all-namespaces -A --until --publish --watch -w --interval --secure-port --bind-address --output -o --help" ;;
    status) words="--namespace -n --all-namespaces -A --filename -f --nodes --kubeconfig --context --queues --scheduler-namespace --pool-label --reclaim --config --watch -w --interval --output -o --help" ;;
    snapshot) words="--kubeconfig --context --output -o --redact --no-messages --help" ;;
    version) words="--help" ;;
    completion) words="bash zsh --help" ;;
    help) words="jobs explain history top ui doctor simulate preflight scheduler config forecast status snapshot version completion help --help" ;;
    esac
    COMPREPLY=($(compgen -W "$words" -- "$cur"))
}

complete -F _muster muster
