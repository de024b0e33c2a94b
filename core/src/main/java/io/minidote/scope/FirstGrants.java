package io.minidote.scope;

import io.minidote.base.Excerpt;
import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The grants in the settings of a hub: `edge.grants`. They serve a cluster that is set up before
/// it runs. A stored grant precedes them.
///
/// @param byName the scopes by the names of edges, and at [#ANY_NAME] that of all others
public record FirstGrants(SortedMap<String, EdgeScope> byName) {

    public static final String ANY_NAME = "*";

    public static final FirstGrants NONE = parse("");

    /// Admits every edge, with all data.
    public static final FirstGrants OPEN = parse(ANY_NAME + " all");

    public FirstGrants {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }

    /// Reads a text such as `shop17 write shop17:* read product:*; depot all`. Throws an
    /// [IllegalArgumentException] that names the fault.
    public static FirstGrants parse(String text) {
        var byName = new TreeMap<String, EdgeScope>();
        for (var entry : text.split("[;\n]", -1)) {
            if (entry.isBlank()) {
                continue;
            }
            var words = List.of(entry.strip().split("\\s+"));
            var name = words.getFirst();
            if (!name.equals(ANY_NAME) && !ReplicaId.isName(name) || words.size() == 1) {
                throw new IllegalArgumentException(
                        "'%s' is not the name of an edge and its scope"
                                .formatted(Excerpt.of(entry.strip())));
            }
            if (byName.put(name, EdgeScope.parse(words.subList(1, words.size()))) != null) {
                throw new IllegalArgumentException(name + " has two grants");
            }
        }
        return new FirstGrants(byName);
    }

    public Optional<EdgeScope> of(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /// The text that [#parse] reads.
    @Override
    public String toString() {
        return byName.entrySet().stream()
                .map(grant -> grant.getKey() + " " + String.join(" ", grant.getValue().words()))
                .collect(Collectors.joining("; "));
    }
}
