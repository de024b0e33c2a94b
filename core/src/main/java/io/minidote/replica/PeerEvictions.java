package io.minidote.replica;

import io.minidote.eviction.EvictionPolicy;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The evictions of other members. An eviction removes its keys at all replicas, despite their own
/// policies.
///
/// @param keys number of keys that peers have evicted, without those in a merged state
/// @param own the policy of this node for the Redis databases
/// @param otherPolicies the members that are known to have another policy, by name
public record PeerEvictions(
        long keys, EvictionPolicy own, SortedMap<String, String> otherPolicies) {

    public PeerEvictions {
        otherPolicies = Collections.unmodifiableSortedMap(new TreeMap<>(otherPolicies));
    }

    /// The difference of the policies in words; empty if there is none.
    public Optional<String> warning() {
        if (otherPolicies.isEmpty()) {
            return Optional.empty();
        }
        var others =
                otherPolicies.entrySet().stream()
                        .map(member -> member.getValue() + " at " + member.getKey())
                        .collect(Collectors.joining(", "));
        return Optional.of(
                "maxmemory-policy is %s here, but %s. An eviction removes its keys at all nodes: give all the same policy"
                        .formatted(own, others));
    }
}
