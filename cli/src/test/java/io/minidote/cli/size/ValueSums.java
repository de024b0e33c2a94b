package io.minidote.cli.size;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.migration.backup.BackupCommand;
import io.minidote.migration.backup.BackupFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Checksums of the values and expiries in database 0, by type. Unlike digests, they are equal in
/// different clusters.
final class ValueSums {

    private final Map<String, Long> sums = new TreeMap<>();

    /// The position in a list.
    private long index;

    private ValueSums() {}

    static Map<String, Long> of(SmallNode... shards) throws IOException {
        var all = new ValueSums();
        for (var shard : shards) {
            try (var connection = shard.connect()) {
                connection.call("MINIDOTE.EXPORT", "BEGIN", "PARTS").orFail();
                List<BackupFile.Entry> entries;
                do {
                    entries = BackupCommand.entries(connection.call("MINIDOTE.EXPORT", "NEXT"));
                    entries.stream().filter(entry -> entry.bucket().equals("0")).forEach(all::add);
                } while (!entries.isEmpty());
            }
        }
        return all.sums;
    }

    private void add(BackupFile.Entry entry) {
        var portion = Portion.read(Latin1.bytes(entry.data())).orElseThrow();
        index = portion.continues() ? index : 0;
        for (var piece : portion.pieces()) {
            var place =
                    Objects.hash(entry.key(), entry.expires(), piece.path(), piece.verb().name());
            sums.merge(piece.path().getFirst().type().name(), sum(piece, place), Long::sum);
        }
    }

    private long sum(Piece piece, long place) {
        var words = piece.words();
        if (piece.verb() != Verb.ADD) {
            // A copy has its own idle times of consumers.
            return hash(
                    place,
                    piece.verb() == Verb.CLAIM && words.size() == 3 ? words.subList(0, 2) : words);
        }
        var sum = 0L;
        for (var word : words) {
            sum += hash(piece.type() == Sequence.TYPE ? place + index++ : place, List.of(word));
        }
        return sum;
    }

    private static long hash(long place, List<Bytes> words) {
        var checksum = new CRC32C();
        words.forEach(word -> checksum.update(word.asBuffer()));
        return new SplittableRandom((place << Integer.SIZE) + checksum.getValue()).nextLong();
    }
}
