package io.minidote.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import org.junit.jupiter.api.Test;

class ChangedObjectsTest {

    private final ChangedObjects.Builder builder = new ChangedObjects.Builder();

    private static Key<?, ?, ?> string(String bucket, String key) {
        return new Key<>(Bytes.of(bucket), Bytes.of(key), StringValue.TYPE);
    }

    @Test
    void objectsKeepTheirOrderBucketAndType() {
        var set = new Key<>(Bytes.of("shop"), Bytes.of("s"), AddWinsSet.TYPE);
        builder.add(string("", ""), false);
        builder.add(set, true);
        builder.add(string("shop", "a"), false);
        builder.add(string("", "b"), false);
        var changed = builder.build();

        assertThat(changed.among(hash -> hash == set.key().hashCode())).containsExactly(set);
        assertThat(changed.all())
                .containsExactly(string("", ""), set, string("shop", "a"), string("", "b"));
        assertThat(
                        changed.all().stream()
                                .filter(object ->
                                        changed.differsAt(
                                                new int[] {object.key().hashCode()},
                                                Location.of(object)::equals)))
                .containsExactly(string("", ""), string("shop", "a"), string("", "b"));
    }

    @Test
    void eachTransactionNamesItsBucket() {
        var large = string("shop", "k".repeat(2 << 20));
        builder.add(large, false);
        assertThat(builder.build().all()).containsExactly(large);
        builder.add(string("shop", "a"), false);
        assertThat(builder.build().all()).containsExactly(string("shop", "a"));
        builder.add(string("shop", "b"), false);
        assertThat(builder.build().all()).containsExactly(string("shop", "b"));
        assertThat(builder.build().all()).isEmpty();
    }
}
