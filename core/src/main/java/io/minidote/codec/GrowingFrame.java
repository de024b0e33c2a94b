package io.minidote.codec;

import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.transaction.Effect;

/// The frame of a transaction to which changes are still added, each with its own dot.
///
/// Each change is encoded once, when it is added, so the length of the frame is known before the
/// change is applied. The bytes are the same as those of [FrameCodec#write] for the finished
/// transaction.
public final class GrowingFrame {

    private final Dot first;
    private final CausalWriter out;

    /// The position of the number of changes.
    private final int countAt;

    private int count;

    /// @param after the clock of the transaction's origin
    /// @param before the origin's transaction just before this one
    /// @param out a writer that is used only for this frame; its earlier content is dropped
    public GrowingFrame(
            Dot first, VectorClock after, HybridTime time, Head before, CausalWriter out) {
        this.first = first;
        this.out = out;
        out.truncate(0, 0);
        FrameCodec.beginChanges(first.replica(), after, time, before, out);
        countAt = out.length();
    }

    /// Adds the next change, unless the frame would be longer than `most` bytes.
    ///
    /// @return whether it was added
    public boolean add(Effect<?, ?, ?> effect, int most) {
        var length = out.length();
        var replicas = out.replicas();
        FrameCodec.writeEffect(effect, count, out);
        if (out.length() + Integer.BYTES > most) {
            out.truncate(length, replicas);
            return false;
        }
        count++;
        return true;
    }

    /// Adds the next change, for which the frame has room.
    ///
    /// @return the writer for the bytes of its effect
    public CausalWriter add(Key<?, ?, ?> key) {
        out.writeVarint(0); // it has the next dot
        FrameCodec.writeKey(key, out);
        count++;
        return out;
    }

    /// The number of changes.
    public int count() {
        return count;
    }

    /// The length without the number of changes.
    public int length() {
        return out.length();
    }

    public Frame end() {
        return new Frame(first, count, out.toBytes(countAt, count));
    }
}
