package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.image.Images;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Concurrent changes of containers with several runs.
@Tag("slow")
class ContestedJsonTest {

    private final CRC32C states = new CRC32C();

    /// Members of different releases compare hashes of these bytes, so the checksum must not
    /// change.
    @Test
    void replicasConvergeOnTheBytesOfEarlierReleases() {
        for (var seed = 0; seed < 30; seed++) {
            var random = new Random(seed);
            var sites = new JsonSites();
            sites.a.run("assign [] []");
            sites.settle();
            for (var round = 0; round < 5; round++) {
                play(sites, random);
            }
        }
        assertThat(states.getValue()).isEqualTo(2_742_886_009L);
    }

    private void play(JsonSites sites, Random random) {
        var common = sites.a.clock;
        for (var i = random.nextInt(16); i >= 0; i--) {
            var site = random.nextBoolean() ? sites.a : sites.b;
            site.update(operation(site.state, random));
        }
        var merged = sites.a.state.merge(sites.a.clock, sites.b.state, sites.b.clock);
        sites.exchange();

        var expected = bytes(sites.a.state);
        states.update(expected.asBuffer());
        for (var other : List.of(sites.b.state, merged)) {
            assertThat(bytes(other).equals(expected)).isTrue();
        }
        sites.b.state = Images.reloaded(JsonDocument.TYPE, merged);
        if (random.nextBoolean()) {
            sites.a.state = sites.a.state.stabilize(common);
            sites.b.state = sites.b.state.stabilize(common);
        }
    }

    private static Bytes bytes(JsonDocument document) {
        var out = new CausalWriter();
        JsonDocument.TYPE.writeState(document, out);
        return out.toBytes();
    }

    private static JsonOperation operation(JsonDocument document, Random random) {
        var place = JsonPlace.ROOT;
        var value = document.root();
        while (value != null
                && value.kind().isContainer()
                && value.size() > 0
                && random.nextInt(5) < 2) {
            var index = random.nextInt(Math.min(value.size(), random.nextBoolean() ? 2 : 500));
            place =
                    value.kind() == JsonValue.Kind.ARRAY
                            ? place.element(index)
                            : place.member(Bytes.of("m" + index));
            value = place.in(document.root());
        }
        if (value == null || value.kind() != JsonValue.Kind.ARRAY || random.nextInt(4) == 0) {
            return random.nextInt(4) == 0
                    ? new JsonOperation.Remove(place)
                    : new JsonOperation.Assign(place, JsonText.of(text(random, count(random))));
        }
        var at = random.nextInt(value.size() + 1);
        return random.nextInt(4) == 0
                ? new JsonOperation.Trim(place, at / 2, at)
                : new JsonOperation.Insert(
                        place,
                        at,
                        IntStream.rangeClosed(0, count(random))
                                .mapToObj(_ -> JsonText.of(text(random, 0)))
                                .toList());
    }

    private static int count(Random random) {
        return random.nextInt(random.nextBoolean() ? 3 : 500);
    }

    private static String text(Random random, int children) {
        var kind = random.nextInt(children == 0 ? 5 : 3);
        if (kind > 2) {
            return '"' + "x".repeat(random.nextInt(300) == 0 ? 5_000 : 60) + '"';
        }
        var inner =
                IntStream.range(0, children)
                        .mapToObj(i ->
                                (kind == 0 ? "\"m" + i + "\":" : "")
                                        + text(random, random.nextInt(4) / 3))
                        .collect(Collectors.joining(","));
        return kind == 0 ? "{" + inner + "}" : "[" + inner + "]";
    }
}
