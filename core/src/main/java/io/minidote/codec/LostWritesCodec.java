package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.state.LostWrite;
import io.minidote.state.LostWrites;
import java.util.ArrayList;
import java.util.Optional;

/// A replica's list of lost writes as bytes.
public final class LostWritesCodec {

    private LostWritesCodec() {}

    public static void write(CausalWriter out, LostWrites.Saved saved) {
        out.writeClock(saved.clock());
        out.writeVarint(saved.count());
        out.writeVarint(saved.latest().size());
        for (var noted : saved.latest()) {
            var write = noted.write();
            out.writeBoolean(noted.dot().isPresent());
            noted.dot().ifPresent(out::writeDot);
            out.writeVarint(DataTypes.number(write.key().type()));
            out.writeBytes(write.key().bucket());
            out.writeBytes(write.key().key());
            out.writeBytes(write.field());
            out.writeBytes(Bytes.of(write.value()));
            out.writeBoolean(write.written().isPresent());
            write.written().ifPresent(out::writeTime);
            out.writeReplica(write.by());
            out.writeTime(write.since());
        }
    }

    public static LostWrites.Saved read(CausalReader in) {
        var clock = in.readClock();
        var count = in.readVarint(Long.MAX_VALUE, "a number of lost writes");
        var latest = new ArrayList<LostWrites.Noted>();
        for (var left = in.readCount("lost writes"); left > 0; left--) {
            var dot = in.readBoolean() ? Optional.of(in.readDot()) : Optional.<Dot>empty();
            var type = FrameCodec.readType(in);
            var write =
                    new LostWrite(
                            new Key<>(in.readBytes(), in.readBytes(), type),
                            in.readBytes(),
                            in.readBytes().text(),
                            in.readBoolean() ? Optional.of(in.readTime()) : Optional.empty(),
                            in.readReplica(),
                            in.readTime());
            latest.add(new LostWrites.Noted(dot, write));
        }
        return new LostWrites.Saved(clock, count, latest);
    }
}
