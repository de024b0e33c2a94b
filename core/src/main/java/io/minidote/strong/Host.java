package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.replica.Action;
import io.minidote.replica.Intent;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.state.Location;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The replica, as the classes of this package use it.
public interface Host {
    ReplicaId self();

    Settings settings();

    WorkingState state();

    VectorClock delivered();

    /// The delivered events that are on disk.
    VectorClock published();

    Head head(ReplicaId origin);

    Stability stability();

    /// The time that waiting is measured by.
    Instant now();

    /// `strong.timeout`
    Duration timeout();

    /// The time of the first call of this method after the latest change of the rules.
    Instant rulesChanged();

    /// The time of the next transaction.
    HybridTime nextTime();

    /// The time that decides which keys have expired.
    HybridTime expiryTime();

    /// The time of day at a member, as far as it is known here and close to the cluster's time.
    Instant clock(ReplicaId member);

    /// The latest time that other replicas may have received.
    HybridTime toldTime();

    /// The intent of a command; null if this replica has no door that reads commands.
    @Nullable Intent intent(Bytes command);

    /// See [io.minidote.replica.Writing.Conditions#touched].
    boolean touched(List<ReadMark> marks);

    /// Whether a delivered event that `since` lacks may have changed an object at such a key.
    boolean hasChanged(VectorClock since, Predicate<Location> key);

    /// The maximum length of a frame that every member accepts.
    int mostBytes();

    /// The refusal of a request if memory or log have no room for the entry with it.
    @Nullable Response lacksRoom(TransactionBuilder request, long growth, int bytes);

    /// Delivers the next transactions of the group, as far as there is room for them.
    void deliver(List<Frame> frames);

    /// Whether a member is this replica, or is connected and has reported recently.
    boolean reaches(ReplicaId member);

    /// The events that another member has reported to be on its disk.
    VectorClock reported(ReplicaId member);

    void send(ReplicaId to, PeerMessage message);

    /// Sends a message once everything delivered so far is on disk.
    void sendPersisted(ReplicaId to, PeerMessage message);

    /// Sends delivered transactions of the group once they are on disk.
    void push(ReplicaId to, List<Frame> frames);

    void emit(Action action);
}
