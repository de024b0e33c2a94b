package io.minidote.spring;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import org.springframework.context.ApplicationContext;

/// Gives a cluster a past, in the stored forms of docs/contributing/formats.md.
final class StoredKeys {

    private static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEYS =
            new Key<>(Bytes.of("minidote:users"), Bytes.of("signing keys"), GrowOnlySet.TYPE);

    private StoredKeys() {}

    /// As in a cluster that has stored unsigned JSON until now.
    static void acceptUnsigned(ApplicationContext context) {
        var end = ByteBuffer.allocate(17).put((byte) 0xFF).putLong(0);
        end.putLong(Instant.now().plus(Duration.ofDays(30)).toEpochMilli());
        context.getBean(Minidote.class)
                .update(KEYS, new GrowOnlySet.Operation.Add(List.of(Bytes.owning(end.array()))));
    }

    static SortedSet<Bytes> elements(ApplicationContext context) {
        return context.getBean(Minidote.class).read(KEYS).value();
    }

    /// Lets the time pass until all ends that were set are over.
    static void reachTheEnds(ApplicationContext context) {
        var past =
                ends(context).stream()
                        .map(end ->
                                ByteBuffer.wrap(end.toArray()).putLong(1 + Long.BYTES, 1).array())
                        .map(Bytes::owning)
                        .toList();
        context.getBean(Minidote.class).update(KEYS, new GrowOnlySet.Operation.Add(past));
    }

    static List<Bytes> ends(ApplicationContext context) {
        return elements(context).stream().filter(element -> element.length() == 17).toList();
    }
}
