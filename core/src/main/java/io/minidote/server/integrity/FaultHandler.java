package io.minidote.server.integrity;

import io.minidote.broadcast.HashChains;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.life.Life;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.stream.Stream;

/// The defences against faulty members: [HeldOrigins], [FalseHistories], [ChainReports],
/// [Accusations] and [Expulsions].
///
/// An update that can't be decoded is held without reading the data again, because nothing of it
/// was applied.
public final class FaultHandler {

    private final HeldOrigins heldOrigins;
    private final Accusations accusations;
    private final FalseHistories histories;
    private final ChainReports chains;
    private final Expulsions expulsions;

    private final Settings settings;
    private final Life life;
    private final Times time;
    private final ReplicaOutput output;
    private final HistoryConflicts conflicts;
    private Instant nextRound = Instant.EPOCH;

    public FaultHandler(
            ReplicaId self,
            Settings settings,
            Life life,
            Presence peers,
            Times time,
            Contents data,
            Transfers exchange,
            ReplicaOutput output,
            Inbox inbox,
            HashChains hashes,
            OwnHistory history,
            HistoryConflicts conflicts,
            Issuer issuer,
            HeldOrigins heldOrigins,
            Accusations accusations,
            FalseHistories histories) {
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.output = output;
        this.conflicts = conflicts;
        this.heldOrigins = heldOrigins;
        this.accusations = accusations;
        this.histories = histories;
        chains = new ChainReports(self, life, peers, data, exchange, output, hashes, history);
        expulsions = new Expulsions(self, life, peers, data, issuer);
        inbox.admitOnly(tagged -> heldOrigins.admits(tagged) && accusations.admits(tagged));
    }

    public void handle(Input.OfFaults input) {
        switch (input) {
            case Input.Expel request -> output.reply(request.id(), expulsions.expel(request));
            case Input.Ban(var bans) -> expulsions.configure(bans);
            case Input.Expelled(var isExpelled) -> life.expelled(isExpelled);
            case Input.Hold(var held) -> heldOrigins.hold(held);
            case Input.Poison(var key) -> heldOrigins.poison(key);
        }
    }

    /// Whether the messages of a node are ignored, because it is expelled.
    public boolean refuses(String name) {
        return expulsions.refused().contains(name);
    }

    public void received(ReplicaId from, PeerMessage.LastRuns runs) {
        histories.received(from, runs);
    }

    public void received(ReplicaId from, PeerMessage.Chains report) {
        chains.received(from, report);
    }

    public void accused(ReplicaId member) {
        accusations.accused(member);
    }

    /// Forgets the members with expelled names.
    public Duty expulsions() {
        return expulsions;
    }

    public void tick() {
        if (!time.steady().isBefore(nextRound)) {
            nextRound = time.steady().plus(settings.limits().helloEvery());
            chains.send();
            accusations.tick();
            histories.tick(chains::differs);
        }
    }

    public Faults status() {
        var held = Stream.concat(heldOrigins.all().stream(), histories.held().stream());
        var forks =
                Stream.concat(
                        histories.forks().stream(),
                        chains.forks().stream().filter(it -> !conflicts.contains(it.peer())));
        return new Faults(
                held.toList(), forks.toList(), accusations.disputes(), expulsions.refused());
    }
}
