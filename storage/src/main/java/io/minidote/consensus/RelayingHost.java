package io.minidote.consensus;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.Input;
import java.util.function.Supplier;

/// Gives the replica the messages for members that it reaches only through others.
record RelayingHost(Group.Host node, Supplier<GroupPlan> plan) implements Group.Host {
    @Override
    public void send(ReplicaId to, Bytes message) {
        if (!relay(to, message)) {
            node.send(to, message);
        }
    }

    @Override
    public void sendInOrder(ReplicaId to, Bytes message) {
        if (!relay(to, message)) {
            node.sendInOrder(to, message);
        }
    }

    /// @return false if the member is reached directly
    private boolean relay(ReplicaId to, Bytes message) {
        var isRelayed = plan.get().relayed().contains(to);
        if (isRelayed) {
            node.tell(new Input.Relay(plan.get().group(), to, message));
        }
        return isRelayed;
    }

    /// The node does not see the requests of a relayed member.
    @Override
    public boolean awaitsEntries(ReplicaId member) {
        return node.awaitsEntries(member) || plan.get().relayed().contains(member);
    }

    @Override
    public long millis() {
        return node.millis();
    }

    @Override
    public void tell(Input.OfGroup input) {
        node.tell(input);
    }

    @Override
    public boolean hasBegun(ReplicaId group) {
        return node.hasBegun(group);
    }

    @Override
    public void warn(String problem) {
        node.warn(problem);
    }
}
