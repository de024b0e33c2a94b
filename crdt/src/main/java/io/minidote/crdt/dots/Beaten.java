package io.minidote.crdt.dots;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// An assignment that a concurrent one hides, because that is newer and has another value.
///
/// @param field the field, member or path that was assigned; empty for the object itself
/// @param time of this assignment
/// @param by the assignment that clients see
/// @param since the time of that one
public record Beaten(Bytes field, Dot dot, HybridTime time, Bytes value, Dot by, HybridTime since) {

    /// Stands for a removal in a document, which leaves no dot. A time that is not known is zero.
    public static final Dot UNKNOWN = new Dot(new ReplicaId("unknown", 0), 1);

    public Beaten in(Bytes field) {
        return new Beaten(field, dot, time, value, by, since);
    }

    /// The hidden ones among concurrent assignments.
    public static <V extends DotFun.Timed> List<Beaten> of(
            DotFun<V> store, Function<V, Bytes> value) {
        if (store instanceof DotFun.Entry<V> || store.isEmpty()) {
            return List.of(); // nearly always
        }
        var newest = DotFun.newest(store).orElseThrow();
        return of(store, newest, value);
    }

    /// @param shown the assignment that clients see
    public static <V extends DotFun.Timed> List<Beaten> of(
            DotFun<V> store, DotFun.Entry<V> shown, Function<V, Bytes> value) {
        var seen = value.apply(shown.value());
        var beaten = new ArrayList<Beaten>(0);
        for (var entry : store.entries()) {
            var hidden = entry == shown ? seen : value.apply(entry.value());
            if (!hidden.equals(seen)) {
                beaten.add(
                        new Beaten(
                                Bytes.EMPTY,
                                entry.dot(),
                                entry.value().time(),
                                hidden,
                                shown.dot(),
                                shown.value().time()));
            }
        }
        return beaten;
    }
}
