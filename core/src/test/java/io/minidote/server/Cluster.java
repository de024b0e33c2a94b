package io.minidote.server;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.codec.SavedCodec;
import io.minidote.comparison.ComparisonSettings;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.InPlaceMerge;
import io.minidote.execution.MergeRefused;
import io.minidote.membership.Bans;
import io.minidote.membership.Release;
import io.minidote.membership.Seeds;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.CopyRule;
import io.minidote.replica.EdgeSettings;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.StepLimit;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.WatchLimits;
import io.minidote.scope.FirstGrants;
import io.minidote.server.life.NodeLife;
import io.minidote.server.life.Start;
import io.minidote.server.life.UpdateFailed;
import io.minidote.state.DedupWindow;
import io.minidote.state.LostWrites;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.TimeMark;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// A few replicas in one thread, for facts about them: time passes and messages arrive when the
/// test says so. What a hostile world does to them is the simulator's business.
final class Cluster {

    /// Of machines that are made or restarted from now on.
    Layout layout = InEachLayout.Runs.LAYOUT.get();

    /// The same.
    ExchangeLimits limits = ExchangeLimits.DEFAULT;

    record Asked(String what) implements CallId {}

    /// One replica with its log, which is on disk as soon as it is appended unless `holdDisk`.
    final class Machine {
        ReplicaId id;
        final List<Frame> log = new ArrayList<>();
        final List<TimeMark> marks = new ArrayList<>();
        final Map<CallId, Response> replies =
                new TreeMap<>((a, b) -> a.toString().compareTo(b.toString()));
        final Map<Long, List<WatchEvent>> events = new TreeMap<>();
        final List<String> notes = new ArrayList<>();
        final List<View> published = new ArrayList<>();

        /// What was announced here, in order.
        final List<Announcement> announced = new ArrayList<>();

        /// The changes of keys here, in order, while there was a listener.
        final List<KeyChange> notices = new ArrayList<>();

        /// Everything wanted so far, in order.
        final List<Action> wanted = new ArrayList<>();

        /// Looks at each action before it is carried out.
        Consumer<Action> onAction = _ -> {};

        /// The stored reports, which each restart finds.
        NavigableMap<ReplicaId, Stability.Report> reports = new TreeMap<>();

        Optional<Instant> timeFloor = Optional.empty();

        Replica replica;
        View view = View.EMPTY;
        SavedState saved = SavedState.nothing(layout);
        final Map<ReplicaId, Long> wholeFrom = new TreeMap<>();
        final StatesInMemory transfers =
                new StatesInMemory(() -> chunkBytes, () -> view, this::tell);

        /// Keeps the results of transfers' files in [#heldResults].
        boolean holdFiles;

        final List<Input> heldResults = new ArrayList<>();

        /// How many appends there were before the first frame of `log`.
        long logFrom;

        long synced;

        /// What the replica has last been told is synced.
        long told;

        boolean holdDisk;

        /// The merge in place that is due. It waits for the test if `holdMerge`.
        Optional<Action.MergeInPlace> paused = Optional.empty();

        boolean holdMerge;

        /// The stored list of lost writes, which each restart finds.
        LostWrites.Saved lostWrites = LostWrites.Saved.NONE;

        /// For each merge in place, whether it was a replay.
        final List<Boolean> replays = new ArrayList<>();

        /// Inputs for the first step after each restart.
        List<Input> atStart = List.of();

        boolean renew;
        boolean startOver;

        /// The latest message to each peer.
        final Map<String, PeerMessage> sent = new TreeMap<>();

        long room = 1 << 30;
        long growth = Input.Room.FIXED;

        /// How much its clock is ahead of the others'.
        Duration ahead = Duration.ZERO;

        final Settings settings;
        private long lives;

        Machine(ReplicaId id) {
            this(id, Cluster.this.settings(id.name()));
        }

        Machine(ReplicaId id, Settings settings) {
            this.id = id;
            this.settings = settings;
            replica = new Replica(id, nextLife(), SavedState.nothing(layout));
        }

        /// In each life another number is random.
        private Settings nextLife() {
            return new Settings(
                    settings.peers(),
                    settings.seeds(),
                    settings.startedOver(),
                    settings.freshCluster() + (lives++ << 32),
                    limits,
                    settings.maxDrift(),
                    settings.waitingRequests(),
                    settings.expectingRequests(),
                    settings.openTransactions(),
                    settings.openFor(),
                    memory.getOrDefault(id.name(), MemoryLimit.NONE),
                    dedup,
                    watches,
                    expiring,
                    releases.getOrDefault(id.name(), settings.release()),
                    settings.eviction(),
                    new EdgeSettings(
                            roles.getOrDefault(id.name(), Role.HUB), forgetEdgesAfter, grants));
        }

        void restart() {

            while (appended() > synced) {
                log.removeLast();
            }
            restartAs(id);
        }

        /// Restarts with the first step of a node that has a link.
        void restartAsNode() {
            recover(id);
            var link =
                    new Start.Linked(
                            Duration.ofSeconds(3), Optional.empty(), ComparisonSettings.ON_REQUEST);
            var start =
                    new Start(
                            room,
                            new Input.Tick(now, now.plus(ahead)),
                            true,
                            Duration.ofSeconds(5),
                            List.of(),
                            CopyRule.LOCAL,
                            Bans.NONE,
                            List.of(),
                            Optional.empty(),
                            Optional.of(link));
            carryOut(replica.step(new NodeLife().start(start)));
            persist();
        }

        private void recover(ReplicaId id) {
            if (!id.equals(this.id)) {
                transfers.drop();
            }
            this.id = id;
            var reader = new SavedCodec.Reader(layout);
            SavedCodec.chunks(saved)
                    .forEach(chunk -> {
                        if (reader.accept(chunk) instanceof Decoded.Malformed<Integer> malformed) {
                            throw new AssertionError(malformed.toString());
                        }
                    });
            replica = new Replica(id, nextLife(), reader.finish());
            replica.restore(lostWrites);
            for (var frame : log.subList((int) (saved.appends() - logFrom), log.size())) {
                if (replica.replay(frame) instanceof Decoded.Malformed<?> malformed) {
                    throw new AssertionError(malformed.toString());
                }
            }
            renew = false;
            synced = appended();
            told = synced;
        }

        void restartAs(ReplicaId id) {
            recover(id);
            var first = new ArrayList<>(atStart);
            first.add(new Input.ReportsFound(reports));
            timeFloor.map(Input.TimeFloorFound::new).ifPresent(first::add);
            transfers.restart().stream().forEach(first::add);
            step(first.toArray(Input[]::new));
        }

        void step(Input... inputs) {
            var batch = new ArrayList<Input>();
            batch.add(new Input.Tick(now, now.plus(ahead)));
            batch.add(new Input.Room(room, 0, growth));
            batch.addAll(List.of(inputs));
            try {
                carryOut(replica.step(batch, limit.get()));
            } catch (UpdateFailed failed) {
                restart();
                step(new Input.Hold(failed.held()));
            }
            persist();
        }

        void persist() {
            while (told < synced || !holdDisk && synced < appended()) {
                synced = holdDisk ? synced : appended();
                told = synced;
                carryOut(
                        replica.step(
                                List.of(
                                        new Input.Persisted(synced),
                                        new Input.Room(room, 0, growth))));
            }
        }

        private long appended() {
            return logFrom + log.size();
        }

        private void carryOut(List<Action> actions) {
            for (var action : actions) {
                wanted.add(action);
                onAction.accept(action);
                switch (action) {
                    case Action.Append(var frame) -> log.add(frame);
                    case Action.StoreReports(var stored) -> reports = stored;
                    case Action.StoreTimeFloor(var floor) -> timeFloor = Optional.of(floor);
                    case Action.MarkTime(var mark) -> marks.add(mark);
                    case Action.Publish(var newest) -> {
                        view = newest;
                        published.add(newest);
                    }
                    case Action.Send(var peer, var envelope) -> {
                        sent.put(peer, envelope.message());
                        send(id.name(), peer, envelope);
                    }
                    case Action.Reply(var to, var response) -> replies.put(to, response);
                    case Action.Announce(var announcements) -> announced.addAll(announcements);
                    case Action.Notify(var told) -> notices.addAll(told);
                    case Action.Tell(var watch, var event) ->
                            events.computeIfAbsent(watch, _ -> new ArrayList<>()).add(event);
                    case Action.Fetch(var fetch) ->
                            fetched.add(() ->
                                    step(
                                            new Input.Fetched(
                                                    fetch,
                                                    read(fetch.origin(), fetch.from()),
                                                    wholeFrom.getOrDefault(fetch.origin(), 1L))));
                    case Action.OfTransfer work -> transfers.perform(work);
                    case Action.Draft(var slice, _) ->
                            fetched.add(() -> {
                                betweenSlices.run();
                                step(new Input.Drafted(slice));
                            });
                    case Action.DropDraft(), Action.KeepLog _ -> {}
                    case Action.HoldClients(var isWanted) when isWanted ->
                            tell(new Input.ClientsHeld(now.plusSeconds(5)));
                    case Action.ToGroup _, Action.OfFailover _ -> {}
                    case Action.Hash(var job) ->
                            fetched.add(() -> step(new Input.Hashed(job.run())));
                    case Action.KeepState() -> transfers.drop();
                    case Action.Adopt(var adopted) -> adopt(adopted);
                    case Action.Save(var save) -> saved = save;
                    case Action.MergeInPlace merge -> {
                        paused = Optional.of(merge);
                        if (!holdMerge) {
                            fetched.add(this::mergeInPlace);
                        }
                    }
                    case Action.Note(var text) -> notes.add(text);
                    case Action.Renew(var why) -> renew = true;
                    case Action.StartOver _ -> startOver = true;
                }
            }
        }

        private void tell(Input result) {
            var life = lives;
            if (holdFiles) {
                heldResults.add(result);
                return;
            }
            fetched.add(() -> {
                if (life == lives) {
                    step(result);
                }
            });
        }

        void mergeInPlace() {
            var merge = paused.orElseThrow();
            paused = Optional.empty();
            var source =
                    new InPlaceMerge.Source() {
                        boolean readsOwn;

                        @Override
                        public Supplier<Optional<Bytes>> theirs() {
                            return each(transfers.received.iterator());
                        }

                        @Override
                        public Supplier<Optional<Bytes>> mine() {
                            readsOwn = true;
                            return each(SavedCodec.chunks(merge.own()).iterator());
                        }

                        private static Supplier<Optional<Bytes>> each(Iterator<Bytes> chunks) {
                            return () ->
                                    chunks.hasNext()
                                            ? Optional.of(chunks.next())
                                            : Optional.empty();
                        }

                        @Override
                        public List<Frame> frames(ReplicaId origin, long from, int bytes) {
                            return read(origin, from);
                        }

                        @Override
                        public void dropped() {
                            readsOwn = false;
                        }
                    };
            Input outcome;
            try {
                var result =
                        new InPlaceMerge(
                                        merge.plan(),
                                        source,
                                        layout,
                                        bytes ->
                                                fitsInPlace.test(bytes)
                                                        && (fitsByKeys || !source.readsOwn))
                                .run();
                adopt(result.state());
                replays.add(result.isReplayed());
                outcome = result.input();
            } catch (MergeRefused refused) {
                outcome =
                        new Input.NotMerged(
                                merge.plan(), refused.why(), Cause.MEMORY, Duration.ZERO);
            }
            transfers.drop();
            restart();
            step(outcome);
        }

        private void adopt(SavedState adopted) {
            saved = adopted;
            synced = adopted.appends();
            forget(adopted);
        }

        /// The log begins behind what `snapshot` has.
        private void forget(SavedState snapshot) {
            log.subList(0, (int) Math.min(log.size(), snapshot.appends() - logFrom)).clear();
            logFrom = snapshot.appends();
            snapshot.view()
                    .clock()
                    .forEach((origin, counter) -> wholeFrom.put(origin, counter + 1));
        }

        /// Writes a snapshot, removes all it has from the log, and starts again, so that memory has
        /// none of it either.
        void prune() {
            step(new Input.Capture());
            forget(saved);
            restart();
        }

        /// Like the real log, nothing where no frame begins at the place asked for.
        private List<Frame> read(ReplicaId origin, long from) {
            if (from < wholeFrom.getOrDefault(origin, 1L)) {
                return List.of();
            }
            return log.stream()
                    .filter(frame -> frame.first().replica().equals(origin))
                    .filter(frame -> frame.first().counter() >= from)
                    .limit(100)
                    .toList();
        }

        Response update(Change<?, ?, ?>... changes) {
            return update(VectorClock.EMPTY, Change.all(List.of(changes)));
        }

        Response update(VectorClock atLeast, Intent intent) {
            var id = new Asked("update " + asked++);
            step(new Input.Update(id, atLeast, now.plusSeconds(5), intent));
            return replies.getOrDefault(id, NOT_YET);
        }

        Response ask(Function<CallId, Input> input) {
            var id = new Asked("ask " + asked++);
            step(input.apply(id));
            deliverAll();
            return replies.getOrDefault(id, NOT_YET);
        }

        Response forget(String whom) {
            return ask(id -> new Input.Forget(id, whom, false));
        }

        Response forgetByForce(String whom) {
            return ask(id -> new Input.Forget(id, whom, true));
        }

        Response answer(String what) {
            return replies.getOrDefault(new Asked(what), NOT_YET);
        }

        <S extends Crdt<S, O, E>, O, E> Object value(Key<S, O, E> key) {
            return view.read(key).value();
        }
    }

    /// What stands for an answer that has not come.
    static final Response NOT_YET = new Response.Loading("no answer yet");

    record Message(String from, String to, Bytes bytes) {
        PeerMessage content() {
            return envelope().message();
        }

        Envelope envelope() {
            return ((Decoded.Value<Envelope>) PeerCodec.read(bytes)).value();
        }
    }

    final Map<String, Machine> machines = new TreeMap<>();
    private final Deque<Message> network = new ArrayDeque<>();
    private final Deque<Runnable> fetched = new ArrayDeque<>();
    final Set<String> cut = new HashSet<>();
    private final List<String> names;
    private final Seeds seeds;

    /// What those may use that have a limit, from their next start on.
    final Map<String, MemoryLimit> memory = new TreeMap<>();

    /// What requests all remember, from their next start on.
    DedupWindow dedup = DedupWindow.USUAL;

    /// What watches all allow, from their next start on.
    WatchLimits watches = WatchLimits.USUAL;

    /// How all take away what has expired, from their next start on. An idle replica would mark its
    /// next new value, and many tests count effects. See [#marking].
    ExpirySettings expiring =
            new ExpirySettings(
                    ExpirySettings.USUAL.delay(),
                    ExpirySettings.USUAL.keys(),
                    ExpirySettings.PER_STEP,
                    Duration.ofDays(1_000_000));

    /// Which releases some run, from their next start on.
    final Map<String, Release> releases = new TreeMap<>();

    /// The roles of the edges, and their time until they are forgotten, from the next start on.
    final Map<String, Role> roles = new TreeMap<>();

    Duration forgetEdgesAfter = EdgeSettings.USUAL.forgetAfter();
    FirstGrants grants = FirstGrants.OPEN;

    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private int asked;

    /// Gives the limit of each step.
    Supplier<StepLimit> limit = () -> StepLimit.NONE;

    /// What becomes of each message that is sent.
    Function<Message, List<Message>> fate = List::of;

    /// Messages that made no sense on arrival.
    final List<String> malformed = new ArrayList<>();

    /// No chunk of a state transfer is longer.
    int chunkBytes = StateChunk.USUAL_BYTES;

    /// Whether a merge in place has room to read both states.
    boolean fitsByKeys = true;

    /// The room for each step of a merge in place.
    LongPredicate fitsInPlace = _ -> true;

    /// Runs before a merge continues.
    Runnable betweenSlices = () -> {};

    Cluster(String... names) {
        this(Seeds.NONE, List.of(names), names);
    }

    /// Replicas that know where to look for others, but no names before an introduction.
    Cluster(Seeds seeds, String... names) {
        this(seeds, List.of(), names);
    }

    private Cluster(Seeds seeds, List<String> known, String... names) {
        this.names = known;
        this.seeds = seeds;
        var incarnation = 1;
        for (var name : names) {
            machines.put(name, new Machine(new ReplicaId(name, incarnation++)));
        }
    }

    Settings settings(String self) {
        var peers = names.stream().filter(name -> !name.equals(self)).toList();
        return Settings.of(peers, seeds, 0xC1).with(memory.getOrDefault(self, MemoryLimit.NONE));
    }

    Machine machine(String name) {
        return machines.get(name);
    }

    /// A founded cluster in which all replicas have everything.
    static Cluster running(String... names) {
        var cluster = new Cluster(names);
        cluster.settle();
        return cluster;
    }

    /// The same with replicas that mark their new values, as real nodes do.
    static Cluster marking(String... names) {
        var cluster = new Cluster(names);
        cluster.expiring = ExpirySettings.USUAL;
        cluster.machines.values().forEach(Machine::restart);
        cluster.settle();
        return cluster;
    }

    /// The disk is gone: a fresh replica under the old name.
    void wipe(String name, long incarnation) {
        machines.put(name, new Machine(new ReplicaId(name, incarnation)));
    }

    /// The link of each has found the others.
    void introduce(String... names) {
        for (var name : names) {
            for (var other : names) {
                if (!other.equals(name)) {
                    machine(name).step(new Input.Connected(other));
                }
            }
        }
    }

    /// It stays away from all others.
    void isolate(String name) {
        names.forEach(other -> cut(name, other));
    }

    /// Isolates it until all others have noticed.
    Cluster cutOff(String name) {
        isolate(name);
        settle();
        return this;
    }

    void heal(String a, String b) {
        cut.remove(a + b);
        cut.remove(b + a);
    }

    void heal(String name) {
        names.forEach(other -> heal(name, other));
    }

    void cut(String a, String b) {
        cut.add(a + b);
        cut.add(b + a);
    }

    private void send(String from, String to, Envelope envelope) {
        network.addAll(fate.apply(new Message(from, to, PeerCodec.write(envelope))));
    }

    /// Delivers what is on its way, until nothing is.
    void deliverAll() {
        deliver(100_000);
        if (!network.isEmpty()) {
            throw new AssertionError("messages beget messages without end");
        }
    }

    /// Delivers some of what is on its way.
    void deliver(int most) {
        for (var left = most; left > 0 && (!network.isEmpty() || !fetched.isEmpty()); left--) {
            if (!fetched.isEmpty()) {
                fetched.remove().run();
                continue;
            }
            var message = network.remove();
            if (cut.contains(message.from() + message.to())) {
                continue;
            }
            switch (PeerCodec.read(message.bytes())) {
                case Decoded.Value<Envelope>(var envelope) ->
                        machine(message.to()).step(new Input.Received(envelope));
                case Decoded.Malformed<Envelope> reason -> malformed.add(reason.toString());
            }
        }
    }

    /// Removes from all logs what is in them.
    void pruneAll() {
        machines.values().forEach(Machine::prune);
    }

    void pass(long millis) {
        tickAll(millis);
        deliverAll();
    }

    void tickAll(long millis) {
        now = now.plusMillis(millis);
        machines.values().forEach(Machine::step);
    }

    /// Lets enough time pass for everything to get everywhere.
    void settle() {
        for (var i = 0; i < 100; i++) {
            pass(100);
        }
    }
}
