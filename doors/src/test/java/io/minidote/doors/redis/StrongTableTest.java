package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.lanes.StreamId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands of the table give the same replies on strong keys, at a replica that does not lead,
/// as on ordinary keys.
@Tag("slow")
class StrongTableTest {

    private static final int SEQUENCES = Boolean.getBoolean("minidote.long") ? 3_000 : 100;

    private static final Sequence GENERATED_IDS =
            new Sequence(
                    0,
                    List.of("a", "b"),
                    Stream.of("a", "a", "b", "b")
                            .map(key -> List.of("XADD", key, "1-*", "f", "v"))
                            .toList());

    /// The sequence of a stream id.
    private static final Pattern SEQUENCE = Pattern.compile("(?<=\\d-)\\d{5,16}\\b");

    /// With `a` and `c`, pipelines and single commands mix both kinds of keys.
    @ParameterizedTest
    @ValueSource(strings = {"*", "a c"})
    void repliesAreThoseOfOrdinaryKeys(String patterns) throws IOException {
        try (var ordinary = new StrongDoors();
                var strong = new StrongDoors(patterns.split(" "))) {
            ordinary.replicas.pass(
                    Duration.between(
                            ordinary.replicas.node("b").now(), strong.replicas.node("b").now()));
            var pair = new Comparison(Reference.REDIS, ordinary.client("b"), strong.client("b"));
            var group = strong.replicas.node("b").view().strong().group().orElseThrow();
            var b = ordinary.replicas.node("b").replica();
            var sequences = new ArrayList<Sequence>();
            for (var seed = 0; seed < SEQUENCES; seed++) {
                sequences.add(Sequence.of(seed + patterns.length() * SEQUENCES, ""));
            }
            sequences.add(eachCommand());
            sequences.add(GENERATED_IDS);
            for (var sequence : sequences) {
                var protocol = sequence.seed() % 2 == 0 ? "2" : "3";
                pair.redis().ask("HELLO", protocol);
                pair.minidote().ask("HELLO", protocol);
                assertThat(pair.of(sequence))
                        .as("%s", sequence)
                        .allMatch(difference -> isOnlyOfWriters(difference, group, b));
            }
            assertThat(strong.replicas.node("b").forwarded).hasSizeGreaterThan(SEQUENCES);
            assertThat(ordinary.replicas.node("b").forwarded).isEmpty();
        }
    }

    /// A generated stream id contains the number of its writer. The group writes strong keys, and b
    /// writes the others.
    private static boolean isOnlyOfWriters(
            Comparison.Difference difference, ReplicaId group, ReplicaId b) {
        var asOfB =
                SEQUENCE.matcher(difference.minidote())
                        .replaceAll(found -> {
                            var count = Long.parseLong(found.group()) - number(group);
                            return count % (1L << 32) == 0
                                    ? Long.toString(count + number(b))
                                    : found.group();
                        });
        return new Comparison.Difference(difference.request(), difference.redis(), asOfB)
                .isNone(Reference.REDIS, 0);
    }

    private static long number(ReplicaId writer) {
        return StreamId.ZERO.generateAt(1, writer, false).orElseThrow().sequence();
    }

    /// One request of each command that writes and does not wait.
    private static Sequence eachCommand() {
        var keys = List.of("a", "b", "c", "d");
        var usage = new Usage(new Random(1), keys);
        return new Sequence(
                0,
                keys,
                Sequence.COMMANDS.stream()
                        .filter(command -> command.changing().isPresent() && !command.waits())
                        .map(usage::request)
                        .filter(request -> !Sequence.leftOut(request))
                        .toList());
    }
}
