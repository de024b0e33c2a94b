package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.registers.Ranks;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Changes of one object that meet at its same element, often by the same operation. The rules for
/// such conflicts are rarely reached if each client draws its change alone.
public final class RivalChanges {

    private static final Bytes BUCKET = Bytes.of("0");

    /// The rounds at one object. Absent elements and exhausted rights are rare in an old one.
    private static final int ROUNDS = 6;

    /// Other clients let content expire.
    private static final long FAR_AHEAD = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();

    private static final List<Bytes> WORDS = List.of(Bytes.of("0"), Bytes.of("1"), Bytes.of("2"));

    /// Elements of different ranks in one register of a HyperLogLog.
    private static final List<Bytes> OF_ONE_REGISTER = ofOneRegister();

    private final Chance chance;
    private final List<DataType<?, ?, ?>> types = new ArrayList<>();
    private DataType<?, ?, ?> present;
    private int rounds;

    public RivalChanges(Chance chance, boolean hasDocuments) {
        this.chance = chance;
        Operations.TYPES.forEach(entry -> types.add(entry.type()));
        types.removeAll(List.of(Expiry.TYPE, Deletions.TYPE));
        if (hasDocuments) {
            types.add(JsonDocument.TYPE);
        }
        present = chance.pick(types);
    }

    public List<Intent> next(int count) {
        if (++rounds % ROUNDS == 0) {
            present = chance.pick(types);
        }
        if (present == JsonDocument.TYPE) {
            return Stream.generate(() -> chance.below(Integer.MAX_VALUE))
                    .map(choice -> DocumentChanges.intent(key(JsonDocument.TYPE), choice))
                    .limit(count)
                    .toList();
        }
        return next(present, count);
    }

    private <S extends Crdt<S, O, E>, O, E> List<Intent> next(DataType<S, O, E> type, int count) {
        var words = type == HyperLogLog.TYPE ? OF_ONE_REGISTER : WORDS;
        var operations = new Operations(chance, () -> chance.pick(words), () -> FAR_AHEAD);
        var syntax = chance.pick(type.operations());
        var intents = new ArrayList<Intent>();
        while (intents.size() < count) {
            var operation = operations.of(syntax);
            operation.ifPresent(
                    it -> intents.add(Change.all(List.of(new Change<>(key(type), it)))));
            if (operation.isEmpty() || chance.percent(50)) {
                syntax = chance.pick(type.operations());
            }
        }
        return intents;
    }

    private <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(DataType<S, O, E> type) {
        return new Key<>(BUCKET, Bytes.of("rival " + rounds / ROUNDS), type);
    }

    private static List<Bytes> ofOneRegister() {
        var ranks = new HashSet<Integer>();
        return IntStream.range(0, 1 << 24)
                .mapToObj(number -> Bytes.of(Integer.toString(number)))
                .filter(element -> Ranks.register(Ranks.claim(element)) == 0)
                .filter(element -> ranks.add(Ranks.rank(Ranks.claim(element))))
                .limit(WORDS.size())
                .toList();
    }
}
