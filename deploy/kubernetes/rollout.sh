#!/usr/bin/env bash
#
# Replaces the outdated pods of StatefulSets from minidote.yaml, and never takes a second pod of one down:
#
#     kubectl set image statefulset/minidote minidote=IMAGE
#     bash deploy/kubernetes/rollout.sh [--namespace NAME] minidote
#
# It ends when all pods are up to date and ready. It waits without a limit, and can be interrupted and run again.

set -eu -o pipefail

scope=()
if [[ ${1:-} == --namespace && $# -gt 1 ]]; then
    scope=(--namespace "$2")
    shift 2
fi
if [[ $# == 0 || $1 == -* ]]; then
    echo "usage: rollout.sh [--namespace NAME] STATEFULSET..." >&2
    exit 2
fi

get() {
    kubectl get ${scope[@]+"${scope[@]}"} "$1" "$2" --output "jsonpath=$3"
}

report() {
    [ "$1" = "${reported:-}" ] || echo "$1"
    reported=$1
}

# Unlike a deletion, an eviction respects the disruption budget. So it is refused if another pod has just failed.
evict() {
    local answer
    if answer=$(kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" --filename - 2>&1 \
        <<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "'"$1"'"}}'); then
        report "replacing $1"
    elif [[ $answer == *TooManyRequests* || $answer == *NotFound* ]]; then
        report "waiting to replace $1: $answer"
    else
        echo "$answer" >&2
        exit 1
    fi
}

# Takes the next step for the StatefulSet $1, and sets `finished` if there is none.
step() {
    local state generation observed wanted replicas app pods pod revision ready deleted up=0 next='' broken=''
    state=$(get statefulset "$1" \
        '{.metadata.namespace},{.metadata.generation},{.status.observedGeneration},{.status.updateRevision},{.spec.replicas},{.spec.selector.matchLabels.app}')
    IFS=, read -r namespace generation observed wanted replicas app <<<"$state"
    [ "$generation" = "$observed" ] || return 0
    pods=$(get pods "--selector=app=$app" \
        '{range .items[*]}{.metadata.name},{.metadata.labels.controller-revision-hash},{.status.conditions[?(@.type=="Ready")].status},{.metadata.deletionTimestamp}{"\n"}{end}')
    while IFS=, read -r pod revision ready deleted; do
        if [[ ${pod%-*} != "$1" || -n $deleted ]]; then
            continue
        elif [ "$ready" = True ]; then
            up=$((up + 1))
            [ "$revision" = "$wanted" ] || next=$pod
        elif [ "$revision" != "$wanted" ]; then
            broken=$pod
        fi
    done <<<"$pods"
    if [ -n "$broken" ]; then
        evict "$broken" # it is down already, perhaps because of its version
    elif ((up < replicas)); then
        report "waiting: $up of $replicas pods of $1 are ready"
    elif [ -n "$next" ]; then
        evict "$next"
    else
        finished=1
    fi
}

for name in "$@"; do
    finished=
    step "$name"
    while [ -z "$finished" ]; do
        sleep 2
        step "$name"
    done
    echo "all pods of $name are up to date and ready"
done
