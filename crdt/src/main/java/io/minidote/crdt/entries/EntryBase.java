package io.minidote.crdt.entries;

import io.minidote.base.ByteRange;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.DotFun;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The counter and the time from which the plain entries of an [EntryMap] count theirs. The fields
/// of a small hash often come from one update, and then need a byte for each.
///
/// A map takes it from its first plain entry and never changes it, so entries move between leaves
/// as they are.
public record EntryBase(long counter, long time) {
    /// Of a map that never had a plain entry.
    public static final EntryBase NONE = new EntryBase(0, 0);

    public static <V extends Weighed> EntryBase of(
            DotFun.@Nullable Entry<Adjusted.Assigned<V>> plain) {
        return plain == null ? NONE : new EntryBase(plain.counter(), plain.value().packed());
    }

    /// Writes the dot and the time of a plain entry. The first byte is not 0.
    public <V extends Weighed> void writeStamp(
            DotFun.Entry<Adjusted.Assigned<V>> plain, CausalWriter out) {
        writeStamp(plain.replica(), plain.counter(), plain.value().packed(), out);
    }

    void writeStamp(ReplicaId replica, long ownCounter, long ownTime, CausalWriter out) {
        out.writeReplica(replica);
        out.writeSigned(ownCounter - counter);
        out.writeSigned(ownTime - time);
    }

    /// The dot at the beginning of a value; null if the value is not plain.
    @Nullable Dot takeDot(ByteRange value, ReplicaNumbers numbers) {
        var number = value.length() == 0 ? 0 : (int) value.takeVarint();
        return number == 0 ? null : new Dot(numbers.replica(number), counter + value.takeSigned());
    }

    /// Removes such a dot and time from the beginning of a value.
    ///
    /// @return false if the value begins with 0, as one that is not plain does
    public static boolean skipStamp(ByteRange value) {
        if (value.takeVarint() == 0) {
            return false;
        }
        value.takeVarint();
        value.takeVarint();
        return true;
    }

    /// Reads such a dot and time, and the value behind them.
    public <V extends Weighed> Adjusted<V> readPlain(
            CausalReader in, Function<CausalReader, V> value) {
        return Adjusted.plain(
                in.readReplica(),
                counter + in.readSigned(),
                time + in.readSigned(),
                value.apply(in));
    }

    void write(CausalWriter out) {
        out.writeVarint(counter);
        if (counter != 0) {
            out.writeLong(time);
        }
    }

    static EntryBase read(CausalReader in) {
        return in.skip(0) ? NONE : new EntryBase(in.readVarint(), in.readLong());
    }
}
