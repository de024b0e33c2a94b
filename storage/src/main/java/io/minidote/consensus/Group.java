package io.minidote.consensus;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.Input;
import io.minidote.storage.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// A replica's side of the consensus group: [Action.ToGroup] and messages in, [Input]s out.
///
/// One thread at a time uses it. Each call returns after its writes are synced. The same calls with
/// the same seed have the same effects. Without a plan it reads, writes and sends nothing.
public final class Group implements Closeable {
    /// The node around the group. No method may call the group.
    public interface Host {
        /// Milliseconds on a clock that never goes back.
        long millis();

        void send(ReplicaId to, Bytes message);

        /// Sends a large message, or one that must arrive after those. Other messages may overtake
        /// it.
        void sendInOrder(ReplicaId to, Bytes message);

        /// Takes an input for the replica.
        void tell(Input.OfGroup input);

        /// Whether the replica has a transaction of this group.
        boolean hasBegun(ReplicaId group);

        /// Whether clients of another member may be waiting for an entry. Otherwise it may learn of
        /// a commit with the next entry, or at a later tick.
        default boolean awaitsEntries(ReplicaId member) {
            return true;
        }

        /// Reports a failure after which the group continues.
        default void warn(String problem) {}
    }

    private final ReplicaId self;
    private final Disk disk;
    private final GroupOptions options;
    private final Random random;
    private final Host host;
    private boolean mayLead = true;
    private @Nullable GroupMember member;

    /// @param disk the folder of the operation log, in which the group keeps one file
    public Group(ReplicaId self, Disk disk, GroupOptions options, long seed, Host host) {
        this.self = self;
        this.disk = disk;
        this.options = options;
        this.host = host;
        random = new Random(seed);
    }

    public boolean isRunning() {
        return member != null;
    }

    /// A leader that should not lead hands over to a voter that may, if there is one.
    public void mayLead(boolean may) {
        mayLead = may;
    }

    public void perform(Action.ToGroup action) throws IOException {
        switch (action) {
            case Action.Configure(var plan) when plan.isPresent() -> configure(plan.get());
            case Action.Configure _ -> close();
            case Action.Propose(var group, var entry) -> {
                if (member != null && member.isOf(group)) {
                    member.propose(entry);
                }
            }
            case Action.Relayed(var from, var message) -> receive(from, message);
            case Action.ReleaseEntries(var group, var upTo) -> {
                if (member != null && member.isOf(group)) {
                    member.release(upTo);
                }
            }
        }
    }

    private void configure(GroupPlan plan) throws IOException {
        if (member == null || !member.isOf(plan.group())) {
            close();
            member = new GroupMember(self, disk, options, random, host, () -> mayLead, plan);
        }
        member.follow(plan);
    }

    /// Drops malformed messages, and those of other groups.
    public void receive(ReplicaId from, Bytes bytes) throws IOException {
        if (member != null
                && GroupMessage.read(bytes) instanceof Decoded.Value<GroupMessage>(var message)
                && member.isOf(message.group())) {
            member.receive(from, message);
        }
    }

    /// Runs the timers that are due. Call it after the received messages, and at least four times a
    /// second.
    public void tick() throws IOException {
        if (member != null) {
            member.tick();
        }
    }

    @Override
    public void close() throws IOException {
        var ending = member;
        member = null;
        if (ending != null) {
            ending.stop();
        }
    }
}
