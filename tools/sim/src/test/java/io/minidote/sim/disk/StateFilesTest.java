package io.minidote.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.Settings;
import io.minidote.server.Replica;
import io.minidote.state.Digest;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.storage.Progress;
import io.minidote.storage.Snapshots;
import io.minidote.storage.StateFiles;
import io.minidote.storage.StoredSnapshot;
import io.minidote.store.Layout;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The files of a state transfer, with crashes, damage and full disks.
class StateFilesTest {

    private static final ReplicaId DONOR = new ReplicaId("a", 1);
    private static final ReplicaId RECEIVER = new ReplicaId("b", 2);
    private static final int PIECE = 20_000;
    private static final long TRANSFER = 7;
    private static final SavedState STATE = state();

    private static SavedState state() {
        var replica = new Replica(DONOR, Settings.of(List.of(), 1), SavedState.NOTHING);
        var room = new Input.Room(1 << 30);
        var now = Instant.parse("2026-01-01T00:00:00Z");
        replica.step(List.of(room, new Input.Tick(now)));
        replica.step(List.of(new Input.Persisted(replica.status().appended())));
        var random = new Random(1);
        for (var i = 0; i < 30; i++) {
            var value = new byte[40_000];
            random.nextBytes(value);
            var key = new Key<>(Bytes.of("0"), Bytes.of("k" + i), StringValue.TYPE);
            var change = new Change<>(key, new StringValue.Operation.Assign(Bytes.owning(value)));
            replica.step(
                    List.of(
                            room,
                            new Input.Update(
                                    new CallId() {},
                                    VectorClock.EMPTY,
                                    now.plusSeconds(1),
                                    Change.all(List.of(change)))));
        }
        var actions =
                replica.step(
                        List.of(
                                new Input.Persisted(replica.status().appended()),
                                new Input.Capture()));
        return last(actions, Action.Save.class).saved();
    }

    private static <T> T last(List<?> all, Class<T> kind) {
        return all.stream().filter(kind::isInstance).map(kind::cast).toList().getLast();
    }

    /// Works at once, except in one lane.
    private static final class Side implements StateFiles.Host {
        final SimulatedDisk disk;
        final Snapshots snapshots;
        final StateFiles files;
        final List<Input> told = new ArrayList<>();
        final Deque<Runnable> late = new ArrayDeque<>();
        final Set<StateFiles.Lane> slow = EnumSet.noneOf(StateFiles.Lane.class);

        Side(SimulatedDisk disk, ReplicaId self) throws IOException {
            this.disk = disk;
            snapshots = Snapshots.open(disk);
            files = new StateFiles(snapshots, self, PIECE, this);
        }

        @Override
        public void run(StateFiles.Lane lane, Runnable work) {
            if (slow.contains(lane)) {
                late.add(work);
            } else {
                work.run();
            }
        }

        @Override
        public void tell(Input input) {
            told.add(input);
        }

        @Override
        public View published() {
            return View.EMPTY;
        }

        List<StateChunk> read(int from, int count) {
            files.perform(new Action.ReadState(TRANSFER, from, count));
            return last(told, Input.StateRead.class).chunks();
        }

        void open(boolean resumes) {
            files.perform(
                    new Action.OpenState(
                            1, DONOR, TRANSFER, resumes, MemoryLimit.NONE, Layout.TINY));
        }

        void store(List<StateChunk> pieces) {
            pieces.forEach(piece -> files.perform(new Action.StoreState(piece)));
        }
    }

    private final Side donor = new Side(new SimulatedDisk(1), DONOR);
    private final Side receiver = new Side(new SimulatedDisk(2), RECEIVER);

    StateFilesTest() throws IOException {}

    private List<StateChunk> pieces() {
        donor.files.perform(new Action.WriteState(TRANSFER, STATE));
        var pieces = donor.read(0, 1_000);
        assertThat(pieces).hasSizeGreaterThan(60);
        return pieces;
    }

    private static void assertIsTheState(SavedState read) {
        var stable = STATE.view().stable();
        assertThat(Digest.of(read.view(), stable)).isEqualTo(Digest.of(STATE.view(), stable));
    }

    private static SavedState read(StoredSnapshot stored) throws IOException {
        var reader = new SavedCodec.Reader();
        try (var chunks = stored.chunks(Progress.SILENT)) {
            chunks.allInto(reader, Runnable::run);
        }
        return reader.finish();
    }

    @Test
    void aPieceHasTheSameBytesAtEveryReading() {
        var all = pieces();
        new Random(2)
                .ints(50, 0, all.size())
                .forEach(from -> assertThat(donor.read(from, 1)).containsExactly(all.get(from)));
        donor.files.perform(new Action.EndState(TRANSFER));
        assertThat(donor.disk.used()).isZero();
    }

    @Test
    void theDonorSendsWhileItWritesAndReportsAFullDisk() {
        donor.disk.limitTo(900_000);
        donor.slow.add(StateFiles.Lane.WRITE);
        donor.files.perform(new Action.WriteState(TRANSFER, STATE));
        donor.files.perform(new Action.ReadState(TRANSFER, 0, 16));
        donor.late.remove().run();
        assertThat(donor.told)
                .hasExactlyElementsOfTypes(Input.StateRead.class, Input.SendFailed.class);
        assertThat(last(donor.told, Input.SendFailed.class).why()).contains("the disk is full");
        assertThat(donor.read(1, 1_000)).noneMatch(StateChunk::last);
    }

    @Test
    void theDonorHoldsDataOnlyUntilItsFileIsWritten() {
        donor.slow.add(StateFiles.Lane.WRITE);
        donor.files.perform(new Action.WriteState(TRANSFER, STATE));
        assertThat(donor.files.holdsData()).isTrue();

        donor.late.remove().run();
        assertThat(donor.files.sending()).isOne();
        assertThat(donor.files.holdsData()).isFalse();
    }

    @Test
    void theReceiverHoldsDataOnlyWhileItDecodes() {
        var all = pieces();
        assertThat(receiver.files.holdsData()).isFalse();

        receiver.open(false);
        receiver.store(all.subList(0, 30));
        assertThat(receiver.files.holdsData()).isTrue();

        receiver.store(all.subList(30, all.size()));
        assertThat(receiver.files.holdsData()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void aTransferEndsAfterItsDecodedPartWasDropped(int received) {
        var all = pieces();
        receiver.open(false);
        receiver.store(all.subList(0, received));

        receiver.files.dropDecoded();
        assertThat(receiver.files.holdsData()).isFalse();

        receiver.store(all.subList(received, all.size()));
        var loaded = last(receiver.told, Input.StateLoaded.class);
        assertThat(loaded.isWhole()).isEqualTo(received == 0);
        assertThat(loaded.state().view().clock()).isEqualTo(STATE.view().clock());
    }

    @Test
    void theDonorReportsADamagedChunk() {
        var _ = pieces();
        donor.disk.flip(donor.disk.sizes().firstKey(), 500_000, 3);
        donor.told.clear();
        donor.files.perform(new Action.ReadState(TRANSFER, 0, 1_000));
        assertThat(donor.told).hasSize(1);
        assertThat(last(donor.told, Input.SendFailed.class).why()).contains("is damaged at byte");
    }

    @Test
    void theReceiverReportsADamagedChunk() {
        receiver.slow.add(StateFiles.Lane.LOAD);
        receiver.open(false);
        receiver.store(pieces());
        receiver.disk.flip("received.part", 500_000, 3);
        receiver.late.forEach(Runnable::run);
        assertThat(last(receiver.told, Input.FetchFailed.class).why())
                .contains("is damaged at byte");
        assertThat(receiver.told).noneMatch(Input.StateLoaded.class::isInstance);
    }

    @Test
    void theReceiverReportsAFullDisk() {
        receiver.disk.limitTo(500_000);
        receiver.open(false);
        receiver.store(pieces());
        assertThat(last(receiver.told, Input.FetchFailed.class).cause()).isEqualTo(Cause.DISK_FULL);
        receiver.files.perform(new Action.DropState());
        assertThat(receiver.disk.used()).isZero();
    }

    @Test
    void aNewReplicaDeletesTheFileOfItsPredecessor() throws IOException {
        receiver.open(false);
        receiver.store(pieces());
        assertThat(new Side(receiver.disk, new ReplicaId("b", 3)).files.find()).isEmpty();
        assertThat(receiver.disk.used()).isZero();
    }

    @Test
    void theReceiverContinuesBehindItsUndamagedChunksAndKeepsThemAsItsSnapshot()
            throws IOException {
        var all = pieces();
        for (var cut = all.size(); cut > 10; cut -= 5) {
            var disk = new SimulatedDisk(cut);
            var before = new Side(disk, RECEIVER);
            before.open(false);
            before.store(all.subList(0, cut));
            disk.restart();
            var isDamaged = (all.size() - cut) % 2 == 1;
            if (isDamaged) {
                disk.flip("received.part", (int) disk.used() / 2, 0);
            }

            var after = new Side(disk, RECEIVER);
            assertThat(after.files.find())
                    .contains(new Input.StateFound(DONOR, TRANSFER, STATE.view().clock()));
            after.open(true);
            var kept = last(after.told, Input.StateStored.class).chunks();
            assertThat(kept).isBetween((isDamaged ? cut / 2 : cut) - 30, cut);
            after.store(all.subList(kept, all.size()));
            assertIsTheState(last(after.told, Input.StateLoaded.class).state());
            assertIsTheState(read(after.snapshots.received()));

            assertThat(after.files.keep().complete(STATE)).isTrue();
            disk.crash();
            assertIsTheState(
                    Snapshots.open(disk)
                            .readNewest(0, _ -> {}, StateFilesTest::read)
                            .orElseThrow());
        }
    }
}
