package io.minidote.reissue;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.reissue.Return.Step;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.state.View;
import io.minidote.storage.Archives;
import io.minidote.storage.ArrayDisk;
import io.minidote.storage.Disk;
import io.minidote.storage.LogOptions;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Progress;
import io.minidote.storage.SyncMode;
import io.minidote.transaction.Divergence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// The steps around the updates, with archives that have none. The simulator runs those with
/// updates.
class ReturnTest {

    private static final ReplicaId FIRST = new ReplicaId("c", 1);
    private static final ReplicaId SECOND = new ReplicaId("c", 2);
    private static final ReplicaId THIRD = new ReplicaId("c", 3);

    private static final class Folders implements Archives {

        final List<ReplicaId> earlier = new ArrayList<>();
        final Map<ReplicaId, Disk> logs = new LinkedHashMap<>();
        final Map<ReplicaId, ArrayDisk> notes = new LinkedHashMap<>();

        void archive() {
            logs.put(replica(), new ArrayDisk());
            earlier.add(replica());
        }

        @Override
        public ReplicaId replica() {
            return new ReplicaId("c", earlier.size() + 1L);
        }

        @Override
        public List<ReplicaId> earlier() {
            return earlier;
        }

        @Override
        public List<ReplicaId> setAside() {
            return List.copyOf(logs.keySet());
        }

        @Override
        public Optional<Disk> logAside(ReplicaId of) {
            return Optional.ofNullable(logs.get(of));
        }

        @Override
        public ArrayDisk notesOn(ReplicaId of) {
            return notes.computeIfAbsent(of, _ -> new ArrayDisk());
        }

        @Override
        public Disk prepareNotes() {
            return notesOn(replica());
        }
    }

    private final Folders folders = new Folders();
    private final OperationLog log =
            OperationLog.open(
                    new ArrayDisk(),
                    new LogOptions(
                            LogOptions.MIN_SEGMENT_BYTES, SyncMode.OS, 7, () -> Instant.EPOCH),
                    0,
                    VectorClock.EMPTY,
                    _ -> {},
                    Progress.SILENT);

    ReturnTest() throws IOException {}

    private Return start() throws IOException {
        return new Return(folders, 4, Return.Listener.NONE);
    }

    private Membership alone() {
        return Membership.NONE.founded(1, folders.replica());
    }

    private View afterRemovalOf(ReplicaId... earlier) {
        var membership = alone();
        for (var each : earlier) {
            membership = membership.retired(each, 0, new Dot(folders.replica(), 1));
        }
        return view(membership);
    }

    private static View view(Membership membership) {
        var empty = View.EMPTY;
        return new View(
                empty.clock(),
                empty.stable(),
                empty.time(),
                empty.objects(),
                membership,
                empty.answers());
    }

    private static Step finished(ReplicaId of) {
        return new Step.Finished(new ReissueProgress(of, 0, 0, 0, true));
    }

    @Test
    void theSuccessorBeginsTheRemovalAndNamesItWhileItWaits() throws IOException {
        folders.archive();
        var machine = start();
        var writes = new ArchivedWrites(folders, machine);
        var inputs = new ArrayList<Input>();
        writes.addFirst(inputs);

        assertThat(machine.next(View.EMPTY, log)).isInstanceOf(Step.Wait.class);
        assertThat(machine.next(view(alone()), log)).isEqualTo(new Step.Forget(FIRST));
        assertThat(machine.next(view(alone().forgotten(FIRST)), log)).isInstanceOf(Step.Wait.class);
        writes.addNews(Instant.EPOCH, inputs);
        writes.addNews(Instant.EPOCH.plusSeconds(3_600), inputs);
        assertThat(machine.next(afterRemovalOf(FIRST), log)).isEqualTo(finished(FIRST));
        writes.addNews(Instant.EPOCH, inputs);

        assertThat(inputs)
                .containsExactly(
                        new Input.Reissuing(Optional.empty()),
                        new Input.ReissueWaits(
                                Optional.of(
                                        "the removal of "
                                                + FIRST
                                                + "; start or forget the absent members")),
                        new Input.AllReissued());
        assertThat(start().isFinished()).isTrue();
    }

    @Test
    void theLogIsSyncedBeforeAnArchiveIsMarkedAsFinished() throws IOException {
        folders.archive();
        log.append(List.of(new Frame(new Dot(SECOND, 1), 1, Bytes.of("a reissue"))));
        assertThat(log.synced()).isZero();

        assertThat(start().next(afterRemovalOf(FIRST), log)).isEqualTo(finished(FIRST));
        assertThat(log.synced()).isOne();
    }

    @Test
    void aDeletedArchiveHoldsUpNoOther() throws IOException {
        folders.archive();
        folders.archive();
        var machine = start();
        assertThat(machine.next(afterRemovalOf(SECOND), log)).isEqualTo(new Step.Forget(FIRST));

        folders.logs.remove(FIRST);
        assertThat(machine.next(afterRemovalOf(FIRST, SECOND), log)).isEqualTo(finished(SECOND));
        assertThat(machine.isFinished()).isTrue();
    }

    @Test
    void aNodeThatIsForgottenAgainBeginsWithItsOldestArchive() throws IOException {
        folders.archive();
        folders.archive();
        var machine = start();
        assertThat(machine.next(afterRemovalOf(FIRST), log)).isEqualTo(finished(FIRST));
        assertThat(machine.next(afterRemovalOf(FIRST), log)).isEqualTo(new Step.Forget(SECOND));

        folders.archive();
        machine.begin();
        for (var each : List.of(FIRST, SECOND, THIRD)) {
            assertThat(start().isFinished()).isFalse();
            assertThat(machine.next(afterRemovalOf(FIRST, SECOND, THIRD), log))
                    .isEqualTo(finished(each));
        }
        assertThat(machine.next(View.EMPTY, log)).isEqualTo(new Step.Idle());
    }

    @Test
    void thePointOfAForkIsOnDiskBeforeTheArchiveAndAnEmptyOneClaimsNothing() throws IOException {
        new ArchivedWrites(folders, start())
                .prepare(new Action.StartOver("a copy", OptionalLong.of(17), Optional.empty()));
        folders.archive();
        var lineage = new Lineage(folders);
        assertThat(lineage.divergence(FIRST).map(Divergence::common)).contains(17L);

        folders.notesOn(FIRST).put("parted", new byte[0]);
        assertThat(lineage.divergence(FIRST).map(Divergence::common)).contains(0L);
    }
}
