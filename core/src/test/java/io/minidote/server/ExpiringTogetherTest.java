package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.execution.ExpiryIndex;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Keys that expire together are counted and reported over several steps.
class ExpiringTogetherTest {

    private static final int STEP = ExpiryIndex.STEP;
    private static final List<Bytes> BUCKETS = List.of(Bytes.of("0"), Bytes.of("1"));

    private static final List<Location> KEYS =
            IntStream.range(0, 2 * STEP + STEP / 4)
                    .mapToObj(i -> new Location(BUCKETS.get(i % 2), Bytes.of(i)))
                    .toList();

    private static final StringValue.Operation ASSIGN =
            new StringValue.Operation.Assign(Bytes.of("v"));

    enum Kind {
        KEY,
        FIELD;

        Change<?, ?, ?> assign(Location key) {
            return this == KEY
                    ? new Change<>(key.string(), ASSIGN)
                    : inMap(key, new Field<>(key.key(), StringValue.TYPE).change(ASSIGN));
        }

        Change<?, ?, ?> expire(Location key, long millis) {
            var life = new Expiry.Operation.ExpireAt(millis);
            return this == KEY
                    ? new Change<>(key.expiry(), life)
                    : inMap(key, new Field<>(key.key(), Expiry.TYPE).change(life));
        }

        private static Change<?, ?, ?> inMap(Location key, Field.Change<?, ?, ?> change) {
            return new Change<>(key.map(), new RecursiveResetMap.Operation.Update(change));
        }
    }

    private final Cluster cluster = Cluster.running("a");
    private final Machine a = cluster.machine("a");
    private final long due = cluster.now.toEpochMilli() + 100;

    private void write(Kind kind, List<Location> keys, long millis) {
        for (var from = 0; from < keys.size(); from += 500) {
            var changes = new ArrayList<Change<?, ?, ?>>();
            for (var key : keys.subList(from, Math.min(from + 500, keys.size()))) {
                changes.add(kind.assign(key));
                changes.add(kind.expire(key, millis));
            }
            a.update(changes.toArray(Change[]::new));
        }
    }

    private int count() {
        return BUCKETS.stream().mapToInt(bucket -> a.view.bucket(bucket).count()).sum();
    }

    /// For each key, a letter for each event: `x` for an expiry, `c` for a change.
    private Map<Location, String> events() {
        var events = new HashMap<Location, String>();
        for (var notice : a.notices) {
            var ofKey = (KeyChange.OfKey) notice;
            events.merge(
                    new Location(ofKey.bucket(), ofKey.key()),
                    notice instanceof KeyChange.Changed ? "c" : "x",
                    String::concat);
        }
        return events;
    }

    private void finish() {
        for (var i = 0; i < 4; i++) {
            a.step();
        }
        assertThat(a.replica.hasExpiryBacklog()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aStepTakesALimitedNumberAndEachKeyIsReportedOnceBeforeItsNextChange(Kind kind) {
        write(kind, KEYS, due);
        a.step(new Input.Notify(true));
        cluster.now = cluster.now.plusMillis(200);

        a.step();
        assertThat(a.notices.size()).isEqualTo(STEP);
        assertThat(count()).isEqualTo(KEYS.size() - STEP);
        assertThat(KEYS).noneMatch(key -> a.view.bucket(key.bucket()).has(key.key()));
        assertThat(a.replica.isIdle(Duration.ZERO)).isFalse();

        var renewed = KEYS.subList(0, 200);
        write(kind, renewed, due + 1_000);
        assertThat(a.notices.size()).isBetween(2 * STEP - renewed.size(), 2 * STEP + 400);
        finish();
        assertThat(count()).isEqualTo(renewed.size());

        cluster.now = cluster.now.plusSeconds(1);
        a.step();
        assertThat(count()).isZero();
        var events = events();
        assertThat(renewed).allMatch(key -> "xcx".equals(events.get(key)));
        assertThat(KEYS.subList(200, KEYS.size())).allMatch(key -> "x".equals(events.get(key)));
    }

    @Test
    void aKeyThatIsGivenAPastTimeMeanwhileIsOnlyReportedAsChanged() {
        var lasting = KEYS.subList(0, 200);
        write(Kind.KEY, KEYS, due);
        write(Kind.KEY, lasting, due + 1_000);
        a.step(new Input.Notify(true));
        cluster.now = cluster.now.plusMillis(200);

        a.update(lasting.stream().map(key -> Kind.KEY.expire(key, due)).toArray(Change[]::new));
        finish();

        assertThat(count()).isZero();
        var events = events();
        assertThat(lasting).allMatch(key -> "c".equals(events.get(key)));
        assertThat(a.notices.size()).isEqualTo(KEYS.size());
    }

    @Test
    void theLastKeysAreReportedAtOnceIfASnapshotHasCountedThem() {
        var keys = KEYS.subList(0, STEP + STEP / 4);
        write(Kind.KEY, keys, due);
        a.step(new Input.Notify(true));
        cluster.now = cluster.now.plusMillis(200);

        a.step(new Input.Capture());
        assertThat(a.replica.hasExpiryBacklog()).isTrue();
        finish();

        assertThat(count()).isZero();
        assertThat(a.notices.size()).isEqualTo(keys.size());
    }

    @ParameterizedTest
    @EnumSource
    void withoutAListenerAndWithAClockThatIsSetBackMeanwhile(Kind kind) {
        var keys = KEYS.subList(0, STEP + 100);
        var hour = Duration.ofHours(1);
        write(kind, keys, due + hour.toMillis() / 2);

        a.ahead = hour;
        a.step();
        assertThat(count()).isEqualTo(100);
        a.ahead = Duration.ZERO;
        finish();
        assertThat(count()).isEqualTo(keys.size());

        a.ahead = hour;
        finish();
        assertThat(count()).isZero();
    }
}
