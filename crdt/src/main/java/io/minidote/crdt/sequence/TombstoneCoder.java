package io.minidote.crdt.sequence;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Run.Content;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Compresses removed runs. Each of their numbers is predicted from the neighbouring runs, and a
/// [NumberCoder] stores the difference. The code exists only in memory.
///
/// The same methods encode and decode: each takes the value to encode, or a placeholder, and
/// returns the true value.
final class TombstoneCoder {

    private static final int REPLICA = 0;
    private static final int COUNTER = 1;
    private static final int OFFSET = 2;
    private static final int SIZE = 3;
    private static final int HOOK = 4;
    private static final int LEVEL = 5;
    private static final int FAR_PARENT = 6; // and the next two
    private static final int REMOVALS = 9;
    private static final int REMOVER = 10;
    private static final int REMOVAL = 11;
    private static final int COLUMNS = 12;

    /// Values of the column [#HOOK], negative for the left side. A parent that is `n` runs away has
    /// [#FAR] + `n`.
    private static final int STABLE = 0;

    private static final int BEGINNING = 1;
    private static final int FAR = 2;

    /// Maximum distance of a parent that is named by its distance.
    private static final int NEAR = 8;

    private static final Dot ANY_DOT = new Dot(new ReplicaId("any", 0), 1);
    private static final Position ANY_NAME = Position.of(ANY_DOT, 0);
    private static final Hook ANY_HOOK = new Hook(Optional.empty(), Side.RIGHT, 0);
    private static final Run ANY_RUN =
            new Run(
                    ANY_NAME,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    new Content.Gone(1, ANY_DOT));

    /// The numbers of one replica in the runs so far.
    private static final class Latest {
        private long counter;
        private long offset;
        private long farParent;
        private long removal;

        /// The bits saved lately by predicting a removal from the last insert, not the last
        /// removal.
        private int saved;
    }

    private final NumberCoder coder;
    private final ReplicaNumbers numbers;
    private final Latest[] latest;
    private final Names[] names;
    private long level;

    private TombstoneCoder(NumberCoder coder, ReplicaNumbers numbers, int count) {
        this.coder = coder;
        this.numbers = numbers;
        latest = new Latest[numbers.size() + 1];
        Arrays.setAll(latest, _ -> new Latest());
        names = new Names[count];
    }

    static Bytes encode(List<Run> runs, ReplicaNumbers numbers) {
        var coder = NumberCoder.encoder(COLUMNS);
        var _ = new TombstoneCoder(coder, numbers, runs.size()).code(runs);
        return coder.finish();
    }

    static List<Run> decode(int count, Bytes code, ReplicaNumbers numbers) {
        return new TombstoneCoder(NumberCoder.decoder(COLUMNS, code), numbers, count)
                .code(Collections.nCopies(count, ANY_RUN));
    }

    /// Hooks come last, because they refer to the names on both sides.
    private List<Run> code(List<Run> given) {
        var removals = new DotSet[names.length];
        for (var i = 0; i < names.length; i++) {
            names[i] = names(given.get(i));
            removals[i] = removals(given.get(i).removedBy());
        }
        var runs = new ArrayList<Run>(names.length);
        for (var i = 0; i < names.length; i++) {
            var hook = hook(i, given.get(i).hook());
            if (coder.decodes()) {
                var gone = new Content.Gone(names[i].count(), removals[i]);
                runs.add(new Run(names[i].first(), names[i].typed(), hook, Optional.empty(), gone));
            }
        }
        return runs;
    }

    private long code(int column, long given, long predicted) {
        return predicted + coder.code(column, given - predicted);
    }

    private int replica(int column, ReplicaId given) {
        return (int) code(column, numbers.find(given), 1);
    }

    private Names names(Run given) {
        var replica = replica(REPLICA, given.first().replica());
        var last = latest[replica];
        var counter = code(COUNTER, given.first().counter(), last.counter);
        var size = (int) code(SIZE, given.typed() ? given.size() : -given.size(), 1);
        last.offset =
                size > 0
                        ? 0
                        : code(
                                OFFSET,
                                given.first().offset(),
                                counter == last.counter ? last.offset : 0);
        last.counter = counter;
        return new Names(
                new Position(numbers.replica(replica), counter, (int) last.offset),
                size > 0,
                Math.abs(size));
    }

    private DotSet removals(DotSet given) {
        var count = (int) code(REMOVALS, given.size(), 1);
        if (count == 1) {
            return removal((Dot) given);
        }
        var dots = coder.decodes() ? Collections.nCopies(count, ANY_DOT) : given.list();
        return DotSet.of(dots.stream().map(this::removal).toList());
    }

    private Dot removal(Dot given) {
        var replica = replica(REMOVER, given.replica());
        var last = latest[replica];
        var counter =
                code(
                        REMOVAL,
                        given.counter(),
                        last.saved > 0 || last.removal == 0 ? last.counter : last.removal);
        if (last.removal > 0) {
            var saved =
                    NumberCoder.bits(counter - last.removal)
                            - NumberCoder.bits(counter - last.counter);
            last.saved = Math.min(Math.max(last.saved + saved, -Short.SIZE), Short.SIZE);
        }
        last.removal = counter;
        return new Dot(numbers.replica(replica), counter);
    }

    private Optional<Hook> hook(int index, Optional<Hook> given) {
        var hook = given.orElse(ANY_HOOK);
        var kind = (int) coder.code(HOOK, given.isEmpty() ? STABLE : kind(index, hook));
        if (kind == STABLE) {
            return Optional.empty();
        }
        level = code(LEVEL, hook.level(), level);
        var side = kind < 0 ? Side.LEFT : Side.RIGHT;
        var parent =
                switch (Math.abs(kind)) {
                    case BEGINNING -> null;
                    case FAR -> farParent(hook.parent().orElse(ANY_NAME), names[index]);
                    default -> nearParent(index, side, Math.abs(kind) - FAR);
                };
        return coder.decodes()
                ? Optional.of(new Hook(Optional.ofNullable(parent), side, level))
                : given;
    }

    private int kind(int index, Hook hook) {
        if (hook.parent().isEmpty()) {
            return BEGINNING;
        }
        var sign = hook.side() == Side.LEFT ? -1 : 1;
        var most = Math.min(NEAR, sign < 0 ? names.length - 1 - index : index);
        for (var distance = 1; distance <= most; distance++) {
            if (nearParent(index, hook.side(), distance).equals(hook.parent().get())) {
                return sign * (FAR + distance);
            }
        }
        return sign * FAR;
    }

    private Position nearParent(int index, Side side, int distance) {
        return side == Side.LEFT ? names[index + distance].first() : names[index - distance].last();
    }

    private Position farParent(Position given, Names child) {
        var replica = replica(FAR_PARENT, given.replica());
        var last = latest[replica];
        last.farParent =
                code(
                        FAR_PARENT + 1,
                        given.counter(),
                        last.farParent > 0 ? last.farParent : child.first().counter());
        return new Position(
                numbers.replica(replica),
                last.farParent,
                (int) coder.code(FAR_PARENT + 2, given.offset()));
    }
}
