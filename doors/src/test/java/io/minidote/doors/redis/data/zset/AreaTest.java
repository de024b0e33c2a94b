package io.minidote.doors.redis.data.zset;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AreaTest {

    /// Also across the edges of the largest squares, and of the map.
    @ParameterizedTest
    @CsvSource({"13.4, 52.5", "0, 0", "-90, -20", "180, 10", "30, 85.04"})
    void findsExactlyTheMembersWithinItsRadius(double longitude, double latitude) {
        var random = new Random(1);
        var scores = new TreeMap<Bytes, ScoredSet.Score>();
        for (var i = 0; i < 500; i++) {
            var place =
                    new GeoScores.Place(
                            Math.IEEEremainder(longitude + random.nextDouble(-0.01, 0.01), 360),
                            latitude + random.nextDouble(-0.01, 0.01));
            scores.put(Bytes.of(i), new ScoredSet.Score(GeoScores.score(place)));
        }
        var dot = new Dot(new ReplicaId("a", 1), 1);
        var draft =
                new Draft<>(
                        ScoredSet.EMPTY,
                        ScoredSet.EMPTY,
                        dot.replica(),
                        _ -> new Stamp(dot, dot, VectorClock.EMPTY, HybridTime.ZERO));
        draft.update(new ScoredSet.Operation.Add(scores), 0);
        var all = draft.state().ranking().slice(0, scores.size());
        for (var radius = 0; radius < 3_000; radius += 1 + radius / 4) {
            var most = radius;
            var center = GeoScores.of(all.get(random.nextInt(all.size())).score());
            assertThat(
                            new Area(center, 2 * radius, 2 * radius, true, List.of())
                                    .members(draft.state(), Long.MAX_VALUE))
                    .map(Area.Found::member)
                    .isEqualTo(
                            all.stream()
                                    .filter(each ->
                                            center.distance(GeoScores.of(each.score())) <= most)
                                    .toList());
        }
    }
}
