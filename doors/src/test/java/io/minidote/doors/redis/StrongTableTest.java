package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands of the table give the same replies on strong keys, at a replica that does not lead,
/// as on ordinary keys.
@Tag("slow")
class StrongTableTest {

    private static final int SEQUENCES = Boolean.getBoolean("minidote.long") ? 3_000 : 100;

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
            var sequences = new ArrayList<Sequence>();
            for (var seed = 0; seed < SEQUENCES; seed++) {
                sequences.add(Sequence.of(seed + patterns.length() * SEQUENCES, ""));
            }
            sequences.add(eachCommand());
            for (var sequence : sequences) {
                var protocol = sequence.seed() % 2 == 0 ? "2" : "3";
                pair.redis().ask("HELLO", protocol);
                pair.minidote().ask("HELLO", protocol);
                assertThat(pair.of(sequence)).as("%s", sequence).isEmpty();
            }
            assertThat(strong.replicas.node("b").forwarded).hasSizeGreaterThan(SEQUENCES);
            assertThat(ordinary.replicas.node("b").forwarded).isEmpty();
        }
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
