package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The meaning of the entries of a stream. Its groups count only for its existence.
final class Streams {

    private Streams() {}

    static Expected of(History history) {
        var all = history.unseenBy(history.of(StreamOperation.Reset.class));
        return Expected.exactly(
                entries(all).map(Streams::words).toList(),
                all.stream().anyMatch(update -> creates(update, all)));
    }

    /// The replica chooses the id, but the entry must follow all that its client has seen.
    static StreamOperation.Add appended(StreamId id, List<Bytes> words, History seen) {
        for (var entry : entries(seen.unseenBy(seen.of(StreamOperation.Reset.class))).toList()) {
            if (entry.id().compareTo(id) >= 0) {
                throw new Mismatch("a stream with the entry %s has appended %s", entry.id(), id);
            }
        }
        return new StreamOperation.Add(id, words);
    }

    private static Stream<StreamOperation.Add> entries(History all) {
        var removals =
                all.of(it ->
                        it instanceof StreamOperation.Delete || it instanceof StreamOperation.Trim);
        return all.of(StreamOperation.Add.class).stream()
                .filter(add -> !removals.of(it -> removes(it, entry(add).id())).saw(add))
                .sorted(
                        Comparator.<Update, StreamId>comparing(add -> entry(add).id())
                                .thenComparing(Update.BY_DOT))
                .map(Streams::entry);
    }

    private static StreamOperation.Add entry(Update add) {
        return (StreamOperation.Add) add.operation();
    }

    private static List<Bytes> words(StreamOperation.Add entry) {
        return Stream.concat(Stream.of(Bytes.of(entry.id().toString())), entry.words().stream())
                .toList();
    }

    private static boolean removes(Object removal, StreamId id) {
        return removal instanceof StreamOperation.Trim(var upTo)
                ? id.compareTo(upTo) <= 0
                : ((StreamOperation.Delete) removal).ids().contains(id);
    }

    /// A stream whose entries are removed still exists.
    private static boolean creates(Update update, History all) {
        return switch (update.operation()) {
            case StreamOperation.Add _, StreamOperation.SetLast _ -> true;
            case StreamOperation.CreateGroup(var group, _) ->
                    !all.of(new StreamOperation.DestroyGroup(group)::equals).saw(update);
            default -> false;
        };
    }
}
