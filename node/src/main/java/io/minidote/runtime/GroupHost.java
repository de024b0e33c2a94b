package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.PeerCodec;
import io.minidote.consensus.Group;
import io.minidote.link.Priority;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Connects the consensus group of one incarnation to the node's link, disk and clock.
///
/// Only the thread that takes a turn uses it.
final class GroupHost implements Group.Host {

    /// A member counts as waiting for this time after its last strong request.
    private static final long WAITING_MILLIS = 250;

    /// A follower without waiting clients collects committed entries for this time, and applies
    /// them together.
    private static final long COLLECTING_MILLIS = 10;

    private final Lifecycle node;
    private final Group group;
    private final long began = System.nanoTime();
    private final List<Input> told = new ArrayList<>();
    private String logged = "";
    private boolean leads;
    private boolean isHandingOver;
    private boolean lacksDiskForState;

    /// By the names of the members.
    private final Map<String, Long> waitsUntil = new HashMap<>(); // never iterated

    private long collectsUntil;

    GroupHost(Lifecycle node) {
        this.node = node;
        group =
                new Group(
                        node.storage.replica(),
                        node.options.diskWatch().watch(node.storage.log()),
                        node.options.group(),
                        Incarnation.nonZero(),
                        this);
    }

    Group group() {
        return group;
    }

    /// Returns false if the message is not for the group.
    boolean receive(Envelope envelope) throws IOException {
        if (envelope.message() instanceof PeerMessage.Consensus(var bytes)) {
            group.receive(envelope.from(), bytes);
            return true;
        }
        note(envelope);
        return false;
    }

    /// Notes a received or sent message of the replica.
    void note(Envelope envelope) {
        if (envelope.message() instanceof PeerMessage.Strong) {
            waitsUntil.put(envelope.from().name(), millis() + WAITING_MILLIS);
        }
    }

    @Override
    public boolean awaitsEntries(ReplicaId member) {
        return millis() < waitsUntil.getOrDefault(member.name(), 0L);
    }

    /// Whether the replica should get the inputs of the group now, even if it has no others.
    boolean isUrgent() {
        return hasInputs()
                && (leads || millis() >= collectsUntil || awaitsEntries(node.storage.replica()));
    }

    void inspected(Status seen) {
        lacksDiskForState = seen.states().lacksDisk();
    }

    /// Runs the timers. A node should not lead while it stops, or if it can't run the commands of
    /// other nodes. These wait for the updates of their nodes, so a leader must be able to catch
    /// up.
    void tick() throws IOException {
        group.mayLead(
                !node.isClosing() && node.gateway.evaluation.isPresent() && !lacksDiskForState);
        group.tick();
    }

    /// Whether this node leads, but takes no proposals.
    boolean isHandingOver() {
        return isHandingOver && group.isRunning();
    }

    boolean hasInputs() {
        return !told.isEmpty();
    }

    void moveInputsTo(List<Input> inputs) {
        if (hasInputs()) {
            inputs.addAll(told);
            told.clear();
            collectsUntil = millis() + COLLECTING_MILLIS;
        }
    }

    @Override
    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    }

    @Override
    public void send(ReplicaId to, Bytes message) {
        send(to, message, Priority.URGENT);
    }

    @Override
    public void sendInOrder(ReplicaId to, Bytes message) {
        send(to, message, Priority.CONSENSUS);
    }

    private void send(ReplicaId to, Bytes message, Priority priority) {
        var cluster = node.gateway.view().membership().cluster();
        var envelope =
                new Envelope(node.storage.replica(), cluster, new PeerMessage.Consensus(message));
        node.link.ifPresent(link -> link.send(to.name(), PeerCodec.write(envelope), priority));
    }

    @Override
    public void tell(Input.OfGroup input) {
        told.add(input);
        if (input instanceof Input.GroupChanged(var status)) {
            leads = status.leader().equals(Optional.of(node.storage.replica()));
            isHandingOver = leads && !status.isReady();
            var text =
                    status.leader().map(it -> it + " leads").orElse("no leader")
                            + ", voters "
                            + status.voters()
                            + (status.pendingVoters().isEmpty()
                                    ? ""
                                    : ", changing the voters to " + status.pendingVoters());
            if (!text.equals(logged)) {
                logged = text;
                LOG.info("strong keys: {}", text);
            }
        }
    }

    @Override
    public void warn(String problem) {
        LOG.warn("strong keys: {}", problem);
    }

    @Override
    public boolean hasBegun(ReplicaId origin) {
        return node.gateway.view().clock().get(origin) > 0;
    }
}
