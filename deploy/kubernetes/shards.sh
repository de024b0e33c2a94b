#!/usr/bin/env bash
#
# Prints the manifests of a database with N shards: minidote.yaml once for each, under the names minidote-s1 to minidote-sN.
# Set image, memory and storage in that file. For three shards:
#
#     pods=$(echo minidote-s{1..3}-{0,1,2})
#     minidote-certificates --nodes "${pods// /,}" secrets minidote-s{1..3}{,.NAMESPACE.svc}
#     kubectl create secret generic minidote \
#         $(for n in $pods; do echo --from-file=$n.pem=secrets/$n/node.pem --from-file=$n.key=secrets/$n/node.key; done) \
#         --from-file=secrets/ca.pem --from-literal=password="$(head -c 18 /dev/urandom | base64)"
#     bash deploy/kubernetes/shards.sh 3 | kubectl apply --filename -
#
# Cluster clients connect to minidote-s1:6379 by TLS, with secrets/ca.pem. N is fixed once the shards have started. After a change of the pods:
#
#     bash deploy/kubernetes/rollout.sh minidote-s{1..3}

set -eu -o pipefail

if [[ $# != 1 || ! $1 =~ ^[1-9][0-9]{0,2}$ || $1 -gt 256 ]]; then
    echo "usage: shards.sh N, with a number of shards from 1 to 256" >&2
    exit 2
fi

map=
for i in $(seq "$1"); do
    map+="${map:+,}s$i@minidote-s$i.\$(NAMESPACE).svc:6379"
done

for i in $(seq "$1"); do
    echo ---
    awk -v shard="s$i" -v map="$map" '
        /^#/ || /^$/ { next }
        /metadata: |app: |minidote-peers|MINIDOTE_HTTP_NAMES/ { gsub(/minidote/, "minidote-" shard) }
        { print }
        /name: NAMESPACE,/ {
            print "            - { name: MINIDOTE_SHARD_NAME, value: " shard " }"
            print "            - { name: MINIDOTE_SHARD_MAP, value: \"" map "\" }"
        }
    ' "$(dirname "$0")/minidote.yaml"
done
