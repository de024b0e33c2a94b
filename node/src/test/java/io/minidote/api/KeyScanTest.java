package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class KeyScanTest {

    @AutoClose private final Minidote db = Minidote.inMemory();

    @Test
    void eachExistingKeyWithThePrefixComesOnce() {
        db.set("shop", "cart:1").add("milk");
        db.counter("shop", "cart:1").increment(1);
        db.string("shop", "cart:").assign("");
        db.string("shop", "cart").assign("shorter than the prefix");
        db.string("other", "cart:2").assign("in another bucket");
        db.set("shop", "cart:emptied").add("milk");
        db.set("shop", "cart:emptied").remove("milk");
        db.set("shop", "cart:expired").add("milk");
        db.lifetime("shop", "cart:expired").expireAt(Instant.now().minusSeconds(1));

        assertThat(db.keys("shop", "cart:")).containsExactlyInAnyOrder("cart:1", "cart:");
        assertThat(db.keys("shop", "")).containsExactlyInAnyOrder("cart:1", "cart:", "cart");
        assertThat(db.keys("shop", "cart*")).isEmpty();
        assertThat(db.keys("unknown", "")).isEmpty();
    }

    @Test
    void aStreamShowsTheMomentOfItsCall() {
        var names = IntStream.range(0, 2000).mapToObj(i -> "key:" + i).toList();
        assign(names, "old");
        var keys = db.keys("shop", "key:").iterator();
        var seen = new ArrayList<>(List.of(keys.next()));

        try (var transaction = db.transaction()) {
            names.forEach(name -> transaction.string("shop", name).reset());
            transaction.commit();
        }
        assign(names.stream().map(name -> name + ":new").toList(), "new");
        keys.forEachRemaining(seen::add);

        assertThat(seen.stream().sorted().toList()).isEqualTo(names.stream().sorted().toList());
    }

    @Test
    void aStreamReadsOnlyAPortionAhead() {
        assign(IntStream.range(0, 2000).mapToObj(i -> "key:" + i).toList(), "");
        var stream = db.keys("shop", "");
        var keys = stream.iterator();
        var seen = new ArrayList<>(List.of(keys.next()));

        stream.close();
        keys.forEachRemaining(seen::add);

        assertThat(seen.size()).isLessThan(1000);
    }

    private void assign(List<String> keys, String value) {
        try (var transaction = db.transaction()) {
            keys.forEach(key -> transaction.string("shop", key).assign(value));
            transaction.commit();
        }
    }

    @Test
    void aTransactionShowsItsBeginningAndItsChangesUpToTheCall() {
        assign(List.of("k:kept", "k:changed", "k:removed"), "old");
        try (var transaction = db.transaction()) {
            db.string("shop", "k:concurrent").assign("");
            transaction.string("shop", "k:changed").assign("new");
            transaction.string("shop", "k:removed").reset();
            transaction.string("shop", "k:added").assign("new");
            transaction.string("shop", "other").assign("new");
            transaction.string("other", "k:other").assign("new");

            var keys = transaction.keys("shop", "k:");
            transaction.string("shop", "k:kept").reset();
            transaction.string("shop", "k:later").assign("new");

            assertThat(keys).containsExactlyInAnyOrder("k:kept", "k:changed", "k:added");
            transaction.commit();
            assertThatThrownBy(() -> transaction.keys("shop", ""))
                    .isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void aSessionRemembersTheViewAndEarlierMomentsKeepTheirKeys() {
        db.string("shop", "first").assign("");
        var session = db.session();
        assertThat(session.keys("shop", "")).containsExactly("first");
        db.string("shop", "second").assign("");

        assertThat(db.at(session.clock()).keys("shop", "")).containsExactly("first");
    }

    @Test
    void keysThatAreNoTextKeepTheirBytes() {
        var name = Bytes.copyOf(new byte[] {-1, 0});
        db.update(
                new Key<>(Bytes.of("0"), name, StringValue.TYPE),
                new StringValue.Operation.Assign(Bytes.EMPTY));

        assertThat(db.keys(Bytes.of("0"), name.slice(0, 1))).containsExactly(name);
    }
}
