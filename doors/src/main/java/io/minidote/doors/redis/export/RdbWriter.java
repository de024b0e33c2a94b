package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.rdb.Crc64;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.doors.redis.types.Omissions;
import io.minidote.doors.redis.types.Output;
import io.minidote.doors.redis.types.RdbOutput;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Writes a view as an RDB file, in the oldest encodings and in bounded memory.
final class RdbWriter {

    private static final int FUNCTIONS = 0xf5;
    private static final int END = 0xff;

    /// The names of the libraries that the file has. Those of earlier shards are not written again.
    final Set<String> libraries = new TreeSet<>();

    private final Crc64 checksum = new Crc64();
    private final Output out;
    private final Dialect dialect;
    private final Omissions omissions;
    private final RdbOutput file;

    RdbWriter(Dialect dialect, Omissions omissions, Consumer<byte[]> sink) {
        this.dialect = dialect;
        this.omissions = omissions;
        out =
                new Output(chunk -> {
                    checksum.update(chunk);
                    sink.accept(chunk);
                });
        file = new RdbOutput(out, dialect, omissions);
    }

    /// Number of keys that were written.
    long keys() {
        return file.keys();
    }

    /// Whether a follower needs [Difference#writeRest].
    boolean hasRest() {
        return file.hasRest();
    }

    /// @return the length of the file
    long write(View view, int databases) {
        out.write(Bytes.of(dialect.magic));
        FunctionLibraries.all(ReadContext.atTimeOf(view))
                .forEach((name, code) -> {
                    if (dialect == Dialect.OLDEST) {
                        file.leaveRest();
                    } else if (libraries.add(name)) {
                        out.write(FUNCTIONS);
                        file.string(code);
                    }
                });
        RedisKey.forEach(view, at -> key(at, RedisKey.of(view, at, databases, omissions)));
        out.write(END);
        out.flush();
        file.littleEndian(checksum.getValue());
        out.flush();
        return out.count();
    }

    private void key(Location at, RedisKey key) {
        if (key.value() != null) {
            file.next(at, key.due());
            key.value().writeRdb(file);
        }
    }
}
