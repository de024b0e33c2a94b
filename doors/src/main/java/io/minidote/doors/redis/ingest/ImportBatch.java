package io.minidote.doors.redis.ingest;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.View;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// One transaction of `minidote import`, from Redis or from another Minidote database.
///
/// It runs only if the stored position is the expected one, and stores the next position with its
/// data. So it counts once, however often it arrives. A refusal also stops the rest of a pipeline,
/// and of two importers only one continues. It evicts no key.
public final class ImportBatch {

    /// Begins the error for a position that is not the stored one.
    public static final String MOVED_ON = "POSITION";

    /// The reply if the stored position is not the expected one.
    public static final Answer MISPLACED =
            new Answer.Failure(
                    MOVED_ON + " the import has ended, or another importer continues it");

    /// The number of keys that one transaction deletes, approximately.
    private static final int CLEARED_KEYS = 256;

    /// A hidden value that an import keeps with its data. An empty value is not stored.
    public record Stored(Key<LastWriterWinsRegister, Operation, Operation> key) {

        public Stored(Bytes bucket, Bytes name) {
            this(new Key<>(bucket, name, LastWriterWinsRegister.TYPE));
        }

        public Bytes get(Writing writing) {
            return value(writing.read(key));
        }

        public Bytes get(View view) {
            return value(view.read(key));
        }

        private static Bytes value(LastWriterWinsRegister register) {
            return register.exists() ? register.value() : Bytes.EMPTY;
        }

        public void put(Writing writing, Bytes value) {
            if (!get(writing).equals(value)) {
                writing.conditions().allowMargin();
                var _ =
                        writing.update(
                                key,
                                value.length() == 0
                                        ? new Operation.Reset()
                                        : new Operation.Assign(value));
            }
        }
    }

    private final Writing writing;
    private final Request request;
    private final Stored position;
    private final Attempt attempt;

    private ImportBatch(Writing writing, Request request, Stored position) {
        this.writing = writing;
        this.request = request;
        this.position = position;
        attempt = new Attempt(writing);
    }

    /// Empty if the import is at another position.
    ///
    /// @param request of the importer
    public static Optional<ImportBatch> begin(
            Writing writing, Request request, Stored position, Bytes expected) {
        if (!position.get(writing).equals(expected)) {
            return Optional.empty();
        }
        writing.conditions().forbidEviction();
        writing.conditions().markAsLoad();
        writing.conditions().markAsImport();
        return Optional.of(new ImportBatch(writing, request, position));
    }

    public Writing writing() {
        return writing;
    }

    public Attempt attempt() {
        return attempt;
    }

    public void advance(Bytes next) {
        position.put(writing, next);
    }

    /// Runs a command as the importer's user. Empty if the words are no command that changes data.
    ///
    /// @param variant may replace the usual action of a command
    public Optional<Answer> call(
            Bytes bucket,
            List<Bytes> words,
            BiFunction<Command, Command.Changing, Command.Changing> variant) {
        var all = words.toArray(Bytes[]::new);
        var call = new Request(bucket, all, request.seed(), request.door(), request.login());
        return request.door()
                .commands()
                .asked(all)
                .filter(command -> command.takes(all.length))
                .flatMap(command -> command.changing().map(usual -> variant.apply(command, usual)))
                .map(changing -> attempt.answer(changing, call));
    }

    /// Lists the next keys for a transaction that deletes, and returns the next cursor.
    public static long nextKeys(Bucket bucket, long cursor, List<Bytes> keys) {
        return bucket.walk(cursor, CLEARED_KEYS, (key, _) -> keys.add(key));
    }
}
