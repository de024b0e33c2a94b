package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.sim.BrokenReplicas.Again;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.state.DedupWindow;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.storage.Disk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What survives a crash, broken on purpose: the checker of the promise notices.
@Tag("slow")
class BrokenStorageTest {

    @Test
    void answersAndMessagesLeaveBeforeTheyAreOnDisk() {
        checker("P6 durable").notices(hasty());
    }

    @Test
    void aDotThatWasSentIsLostAndGivenOutAgain() {
        // Edges sync late.
        checker("one dot, one payload")
                .in(DrawnFeaturesTest.with(Feature.EDGES, Feature.CRASHES))
                .notices(hasty());
    }

    /// Takes everything for persisted once it is appended.
    private static final class Hasty extends Broken {

        private long appended;

        Hasty(Subject real, long appended) {
            super(real);
            this.appended = appended;
        }

        @Override
        public void replay(Frame frame) {
            appended++;
            super.replay(frame);
        }

        @Override
        Input input(Input input) {
            return input instanceof Input.Persisted ? new Input.Persisted(appended) : input;
        }

        @Override
        List<Action> actions(List<Action> actions) {
            var all = new ArrayList<>(actions);
            var before = appended;
            for (var action : actions) {
                switch (action) {
                    case Action.Append _ -> appended++;
                    case Action.Adopt(var saved) -> appended = saved.appends();
                    default -> {}
                }
            }
            if (appended > before) {
                all.addAll(actions(stepAgain(new Input.Persisted(appended))));
            }
            return all;
        }
    }

    private static Subject.Maker hasty() {
        return (self, settings, saved) ->
                new Hasty(Subject.real(self, settings, saved), saved.appends());
    }

    private static SavedState hasty(SavedState saved) {
        var view = saved.view();
        var objects = view.objects().builder();
        for (var bucket : view.objects().buckets()) {
            view.objects()
                    .entries(bucket)
                    .forEach(entry -> stabilize(entry, view.clock(), objects));
        }
        return new SavedState(
                saved.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        objects.build(),
                        view.membership(),
                        view.answers()),
                saved.heads(),
                saved.time());
    }

    @Test
    void anUpdateThatTakesLongIsDoneAgain() {
        checker("P7 once")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    public List<Action> step(List<Input> inputs) {
                                        var doubled = new ArrayList<Input>();
                                        for (var input : inputs) {
                                            doubled.add(input);
                                            if (input
                                                    instanceof
                                                    Input.Update(
                                                            _,
                                                            var clock,
                                                            var until,
                                                            var intent)) {
                                                doubled.add(
                                                        new Input.Update(
                                                                Again.AGAIN, clock, until, intent));
                                            }
                                        }
                                        return super.step(doubled).stream()
                                                .filter(action ->
                                                        !(action instanceof Action.Reply(var to, _)
                                                                && to == Again.AGAIN))
                                                .toList();
                                    }
                                }),
                        "DoubledIncrements",
                        "CountsMatchSets");
    }

    @Test
    void requestsAreRememberedTooBriefly() {
        checker("P7 once")
                .notices((self, settings, saved) ->
                        Subject.real(
                                self,
                                settings.with(
                                        new DedupWindow(Duration.ZERO, settings.dedup().count())),
                                saved));
    }

    @Test
    void aSnapshotForgetsWhichRequestsWereAnswered() {
        checker("P7 once")
                .notices((self, settings, saved) -> Subject.real(self, settings, forgetful(saved)));
    }

    private static SavedState forgetful(SavedState saved) {
        var view = saved.view();
        return new SavedState(
                saved.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        view.objects(),
                        view.membership(),
                        RememberedReplies.NONE),
                saved.heads(),
                saved.time());
    }

    @Test
    void aSnapshotForgetsWhatIsNotStable() {
        checker("earlier views stay")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .map(action ->
                                                        action instanceof Action.Save(var saved)
                                                                ? new Action.Save(hasty(saved))
                                                                : action)
                                                .toList();
                                    }
                                }));
    }

    private static <S extends Crdt<S, O, E>, O, E> void stabilize(
            Objects.Entry<S, O, E> entry, VectorClock stable, ObjectsBuilder objects) {
        objects.put(entry.key(), entry.state().stabilize(stable));
    }

    /// No start asks the members, or listens to what they know.
    @Test
    void aDiskThatIsPutBackGivesOutItsDotsAgain() {
        checker("one dot, one payload")
                .withOnly(Feature.IDENTITY_CHECKS, Feature.MANY_SESSIONS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input instanceof Input.CheckIdentity
                                                        || input
                                                                instanceof
                                                                Input.Received(
                                                                        Envelope(
                                                                                _,
                                                                                _,
                                                                                PeerMessage
                                                                                                .RunsKnown
                                                                                        _))
                                                ? new Input.Unwatch(-1)
                                                : input;
                                    }
                                }));
    }

    @Test
    void aReplicaKeepsMoreThanItsLimitsAllow() {
        checker("P11 bounded")
                .notices((self, settings, saved) ->
                        Subject.real(
                                self,
                                new Settings(
                                        settings.peers(),
                                        settings.seeds(),
                                        settings.startedOver(),
                                        settings.freshCluster(),
                                        settings.limits(),
                                        settings.maxDrift(),
                                        1_000,
                                        settings.expectingRequests(),
                                        1_000,
                                        settings.openFor(),
                                        settings.memory(),
                                        settings.dedup(),
                                        settings.watches(),
                                        settings.expiring(),
                                        settings.release(),
                                        settings.eviction(),
                                        settings.edges()),
                                saved));
    }

    @Test
    void aLogIsReadAsIfItsChecksumsAlwaysFitted() {
        checker("P12 intact")
                .withOnly(Feature.DAMAGED_DISKS, Feature.MANY_SESSIONS)
                .notices(reading(CredulousDisk::segment));
    }

    @Test
    void aSnapshotIsReadAsIfItsChecksumsAlwaysFitted() {
        checker("P12 intact")
                .withOnly(Feature.DAMAGED_DISKS, Feature.MANY_SESSIONS)
                .notices(reading(CredulousDisk::snapshot));
    }

    private static Subject.Maker reading(BiConsumer<String, ByteBuffer> how) {
        return new Subject.Maker() {
            @Override
            public Subject make(ReplicaId self, Settings settings, SavedState saved) {
                return Subject.real(self, settings, saved);
            }

            @Override
            public Disk disk(Disk disk) {
                return new CredulousDisk(disk, how);
            }
        };
    }
}
