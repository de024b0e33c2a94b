package io.minidote.server.exchange;

import static java.util.Objects.requireNonNull;

import io.minidote.base.Capability;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.SentBounds;
import io.minidote.broadcast.SiteRoutes;
import io.minidote.broadcast.SiteTopology;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OriginRuns;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.ScopeBacklog;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.SavedState;
import io.minidote.store.Layout;
import io.minidote.transfer.Donor;
import io.minidote.transfer.StateFetcher;
import io.minidote.transfer.TransferContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The exchange of data with the peers: feeds of transactions along their routes, and transfers of
/// whole states. It owns the machines of the broadcast layer that send and request.
///
/// It sends only what is on the disk of its origin, and never changes the data. The package
/// `intake` delivers what arrives.
public final class Exchange implements Transfers {

    /// They begin at the end of the log, so they exist only after the replay.
    private record Feeds(AntiEntropy antiEntropy, SliceFeeds slices, SentBounds bounds) {}

    private final ReplicaId self;
    private final Settings settings;
    private final Presence peers;
    private final Known knowledge;
    private final ScopeBacklog backlog;
    private final ScopeRules scopes;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final OriginRuns originRuns;

    /// No message is repeated while this shows that its first copy may be on its way.
    private final Transit transit;

    /// At most `limit.transfers` peers get a state at a time.
    private final Donor donor;

    /// At most one state is fetched at a time.
    private final StateFetcher fetcher;

    private @Nullable Feeds feeds;

    public Exchange(
            ReplicaId self,
            Settings settings,
            Layout layout,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            ReplicaOutput output,
            OriginRuns originRuns,
            ScopeBacklog backlog,
            Transit transit) {
        this.self = self;
        this.settings = settings;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.output = output;
        this.originRuns = originRuns;
        this.transit = transit;
        this.knowledge = knowledge;
        this.backlog = backlog;
        scopes = new ScopeRules(self, settings, peers, data);
        donor = new Donor(settings.freshCluster(), settings.limits(), transit, new Outlet());
        fetcher =
                new StateFetcher(
                        settings.limits(), transit, settings.memory(), layout, new Outlet());
    }

    /// Opens the feeds, after the first view.
    ///
    /// @param withholds whether a peer gets no data
    /// @param waits whether transactions of an origin have arrived and wait for those of another
    public void begin(Predicate<ReplicaId> withholds, Predicate<ReplicaId> waits) {
        var logged = data.published().clock();
        var bounds =
                new SentBounds(
                        logged,
                        peer -> data.membership().contains(peer),
                        withholds.or(scopes::awaitsJoinOf));
        var antiEntropy =
                new AntiEntropy(
                        self,
                        logged.get(self),
                        settings.limits(),
                        bounds,
                        transit,
                        waits,
                        new Outlet());
        var slices =
                new SliceFeeds(
                        settings,
                        peers,
                        time,
                        knowledge,
                        data,
                        output,
                        backlog,
                        originRuns,
                        scopes,
                        transit,
                        bounds);
        feeds = new Feeds(antiEntropy, slices, bounds);
    }

    // --- the machines, for the handlers of their messages

    public AntiEntropy feeds() {
        return requireNonNull(feeds).antiEntropy();
    }

    public SliceFeeds slices() {
        return requireNonNull(feeds).slices();
    }

    public ScopeRules scopes() {
        return scopes;
    }

    public SiteRoutes routes() {
        return feeds().routes();
    }

    public SentBounds bounds() {
        return requireNonNull(feeds).bounds();
    }

    public Transit transit() {
        return transit;
    }

    public Donor donor() {
        return donor;
    }

    public StateFetcher fetcher() {
        return fetcher;
    }

    // --- a step

    /// Repeats the requests that are due.
    ///
    /// @param hasData false for a replica that fetches a state instead of single transactions
    public void tick(boolean hasData) {
        donor.tick(time.steady());
        fetcher.tick(time.steady());
        feeds().tick(
                        time.steady(),
                        data.taken(),
                        hasData && !fetcher.isBusy() && !scopes.isScoped());
        slices().tick();
    }

    /// The exchange with a node has ended.
    public void disconnected(String peer) {
        transit.disconnected(peer);
        fetcher.disconnected(peer);
        feeds().disconnected(peer);
        slices().reset(peer);
    }

    /// Begins the transfers that peers have asked for, at the end of a step.
    public void donate(Supplier<SavedState> saved) {
        donor.wanting().forEach(to -> bounds().gave(to, data.delivered()));
        donor.begin(saved.get());
    }

    /// Sends what the log has and the windows allow.
    public void pump() {
        feeds().published(data.published().clock());
        feeds().pump();
        slices().pump();
    }

    public boolean isIdle() {
        return !donor.isBusy() && !fetcher.isBusy() && feeds().isIdle() && slices().isIdle();
    }

    /// Checks the invariants that are too costly for a node.
    public void audit() {
        feeds().audit();
        donor.audit();
        fetcher.audit();
    }

    public Status.States status() {
        return new Status.States(
                fetcher.transfer(),
                donor.transfers(),
                fetcher.whole(),
                donor.whole(),
                fetcher.bytes(),
                donor.bytes(),
                fetcher.failures(),
                fetcher.failure(),
                fetcher.refusal());
    }

    // --- answers

    @Override
    public List<PeerState> peers() {
        return feeds().peers();
    }

    @Override
    public VectorClock known(String name) {
        return feeds().known(name);
    }

    @Override
    public SiteTopology topology() {
        return routes().topology();
    }

    @Override
    public boolean isArrivingInPieces(String peer) {
        return transit.isArrivingInPieces(peer);
    }

    @Override
    public boolean isDonating() {
        return donor.isBusy();
    }

    @Override
    public boolean isFetching() {
        return fetcher.isBusy();
    }

    @Override
    public boolean isFetchAdvancing() {
        return fetcher.isAdvancing();
    }

    @Override
    public Optional<String> fetchProgress() {
        return fetcher.progress();
    }

    /// The replica as anti-entropy and state transfers see it.
    private final class Outlet implements AntiEntropy.Out, TransferContext {

        @Override
        public void send(String peer, PeerMessage message) {
            output.send(peer, message);
        }

        @Override
        public void fetch(AntiEntropy.Fetch fetch) {
            output.emit(new Action.Fetch(fetch));
        }

        @Override
        public int runAt(ReplicaId origin, long counter) {
            // Announcements don't tell: while a level is held, a peer may have gone back. And one
            // that a copied disk has admitted has announced nothing here, but needs the marks most.
            return Capability.CHAINED_BATCHES.isIn(data.level())
                    ? originRuns.markAt(origin, counter)
                    : PeerMessage.NO_RUN;
        }

        @Override
        public boolean gives(ReplicaId peer, ReplicaId origin) {
            return scopes.givesFrames(peer, origin);
        }

        @Override
        public boolean takes(ReplicaId peer, ReplicaId origin) {
            return scopes.takesFrames(peer, origin);
        }

        @Override
        public boolean takesStateOf(ReplicaId donor) {
            return scopes.takesState(donor);
        }

        @Override
        public SavedState stateFor(ReplicaId receiver, SavedState saved) {
            return scopes.stateFor(receiver, saved);
        }

        @Override
        public void emit(Action action) {
            output.emit(action);
        }

        @Override
        public void hold(Action action) {
            output.hold(action);
        }

        @Override
        public VectorClock delivered() {
            return data.delivered();
        }

        @Override
        public VectorClock reportedBy(ReplicaId peer) {
            return feeds().reported(peer);
        }

        @Override
        public boolean isForgotten(ReplicaId peer) {
            return data.membership().isForgotten(peer);
        }

        @Override
        public boolean isEdge() {
            return peers.isEdge();
        }

        @Override
        public boolean isEdge(ReplicaId peer) {
            return peers.isEdge(peer);
        }

        @Override
        public long weight() {
            return data.weight();
        }

        @Override
        public boolean isDiskFull() {
            return !data.fits(0);
        }
    }
}
