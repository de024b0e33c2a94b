package io.minidote.reissue;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.storage.Archives;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFull;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Tells the replica whether archived writes have yet to be reissued. For the thread that takes a
/// turn.
public final class ArchivedWrites {

    /// A [Return], or the thread that drives it.
    public interface Reissuer {

        /// Begins again, because more data has been archived.
        void begin();

        /// Whether all archived updates are reissued or listed.
        boolean isFinished();

        /// As in [Input.ReissueWaits].
        Optional<String> obstacle();
    }

    /// The file beside the archived data with the clock of its writes.
    private static final String FILE = "writes";

    /// The interval of the checks whether an operator has deleted the archive.
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final Archives storage;
    private final Reissuer reissuer;

    /// Whether the replica waits for [Input.AllReissued].
    private boolean isAwaited;

    /// The obstacle that the replica knows.
    private Optional<String> told = Optional.empty();

    private Instant nextLook = Instant.EPOCH;

    public ArchivedWrites(Archives storage, Reissuer reissuer) {
        this.storage = storage;
        this.reissuer = reissuer;
    }

    /// Notes the fork and the writes of the present replica, before its data is archived. After a
    /// crash, an archive without its fork would count the writes of a copy as those of its
    /// original.
    public void prepare(Action.StartOver ending) throws IOException {
        var archive = storage.prepareNotes();
        archive.deleteIfPresent(FILE);
        if (ending.common().isPresent()) {
            var file = DivergenceFile.name(storage.replica(), storage.replica());
            DivergenceFile.write(archive, file, ending.common().getAsLong());
        }
        var writes = ending.writes();
        if (writes.isPresent()) {
            var out = new CausalWriter();
            out.writeClock(writes.get());
            try {
                archive.replace(FILE, ByteBuffer.wrap(out.toBytes().toArray()));
            } catch (DiskFull _) {
                // The file only shortens a wait.
            }
        }
        archive.sync();
    }

    /// Begins to reissue the data that has just been archived.
    public void begin() {
        reissuer.begin();
    }

    /// Adds the input for the first step of an incarnation.
    public void addFirst(List<Input> inputs) throws IOException {
        var archived = storage.setAside();
        told = Optional.empty();
        isAwaited = !archived.isEmpty() && !reissuer.isFinished();
        if (isAwaited) {
            inputs.add(new Input.Reissuing(read(storage.notesOn(archived.getLast()))));
        }
    }

    private static Optional<VectorClock> read(Disk archive) throws IOException {
        if (!archive.list().contains(FILE)) {
            return Optional.empty();
        }
        var in = new CausalReader(Bytes.copyOf(archive.read(FILE).array()));
        return Decoded.of(in, CausalReader::readClock)
                        instanceof Decoded.Value<VectorClock>(var clock)
                ? Optional.of(clock)
                : Optional.empty();
    }

    /// Adds the input for a turn, when the work has ended or its obstacle has changed.
    public void addNews(Instant now, List<Input> inputs) {
        if (!isAwaited) {
            return;
        }
        var obstacle = reissuer.obstacle();
        if (reissuer.isFinished() || isDeleted(now)) {
            isAwaited = false;
            inputs.add(new Input.AllReissued());
        } else if (!obstacle.equals(told)) {
            told = obstacle;
            inputs.add(new Input.ReissueWaits(obstacle));
        }
    }

    private boolean isDeleted(Instant now) {
        if (now.isBefore(nextLook)) {
            return false;
        }
        nextLook = now.plus(LOOK_EVERY);
        return storage.setAside().isEmpty();
    }
}
