package io.minidote.server.intake;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.scope.EdgeScope;
import io.minidote.state.Objects;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/// One pass over the data, in short steps, that sums the weight of the writable keys of some
/// scopes. Keys weigh as objects, so the sums of nodes with different layouts are comparable.
final class ScopeWeighing {

    private static final int KEYS_IN_STEP = 8_192;

    private final Map<EdgeScope, Long> sums = new LinkedHashMap<>();
    private final Deque<Bytes> buckets = new ArrayDeque<>();
    private long place = PersistentMap.START;

    ScopeWeighing(Collection<EdgeScope> scopes, Objects objects) {
        scopes.forEach(scope -> sums.put(scope, 0L));
        var patterns = scopes.stream().flatMap(scope -> scope.writable().stream()).toList();
        objects.buckets().stream()
                .filter(bucket -> patterns.stream().anyMatch(it -> it.bucket().matches(bucket)))
                .forEach(buckets::add);
    }

    /// Continues in the latest version of the data, and returns whether the pass has ended.
    boolean step(Objects objects) {
        for (var left = KEYS_IN_STEP; left > 0 && !buckets.isEmpty(); ) {
            var bucket = buckets.getFirst();
            place =
                    objects.walk(
                            bucket,
                            place,
                            left,
                            (key, slot) ->
                                    sums.entrySet().stream()
                                            .filter(sum -> sum.getKey().writes(bucket, key))
                                            .forEach(sum ->
                                                    sum.setValue(
                                                            sum.getValue() + slot.weight(key))));
            if (place != PersistentMap.START) {
                return false;
            }
            left -= Math.max(1, objects.keys(buckets.removeFirst()).size());
        }
        return buckets.isEmpty();
    }

    /// 0 for a scope that was not weighed.
    long of(EdgeScope scope) {
        return sums.getOrDefault(scope, 0L);
    }
}
