package io.minidote.search;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.search.schema.Value;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A page of matches, or the rows of an aggregation.
///
/// @param total the number of all matches or groups
/// @param clock that of the view from which all of it comes
public record SearchResult(long total, List<Item> items, VectorClock clock) {

    public SearchResult {
        NullCheck.of(clock, "clock");
        items = NullCheck.copy(items, "items");
    }

    /// @param key empty in an aggregation
    /// @param score 0 if the results are sorted by a field or a distance, unless WITHSCORES is
    ///   given
    /// @param fields each value is [Bytes], a [Double], or a [List] of these. A JSON document is
    ///   `$`
    public record Item(Bytes key, double score, Map<String, Object> fields) {

        public Item {
            NullCheck.of(key, "key");
            fields =
                    Collections.unmodifiableMap(
                            new LinkedHashMap<>(NullCheck.entries(fields, "fields")));
        }

        /// A field as text; empty if it is missing.
        public Optional<String> text(String name) {
            return Optional.ofNullable(fields.get(NullCheck.of(name, "name")))
                    .map(value ->
                            switch (value) {
                                case Bytes bytes -> bytes.text();
                                case Double number -> Value.of(number).bytes().text();
                                default -> value.toString();
                            });
        }
    }

    /// The keys of the items, as text.
    public List<String> keys() {
        return items.stream().map(item -> item.key.text()).toList();
    }
}
