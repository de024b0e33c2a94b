package io.minidote.consensus;

import io.microraft.model.message.RaftMessage;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;

/// A message between the members of a cluster about one group.
sealed interface GroupMessage {
    ReplicaId group();

    /// A message of MicroRaft.
    ///
    /// @param admits whether the receiver has no vote yet, and so may begin with an empty log
    /// @param lastIndex the end of the sender's log
    record Raft(ReplicaId group, Seat to, boolean admits, long lastIndex, RaftMessage message)
            implements GroupMessage {}

    /// The state of a member, which it sends to all others from time to time.
    ///
    /// @param seat the number of the seat on its disk, or [#NO_SEAT]
    /// @param leads whether it is the leader of `term`
    /// @param seats the committed seats, as it knows them
    record Presence(
            ReplicaId group,
            long seat,
            boolean mayVote,
            boolean mayLead,
            int term,
            boolean leads,
            Seats seats)
            implements GroupMessage {
        static final long NO_SEAT = -1;
    }

    default Bytes bytes() {
        var out = new CausalWriter();
        out.writeBoolean(this instanceof Raft);
        out.writeReplica(group());
        switch (this) {
            case Raft it -> {
                RaftCodec.writeSeat(out, it.to());
                out.writeBoolean(it.admits());
                out.writeVarint(it.lastIndex());
                RaftCodec.write(out, it.message());
            }
            case Presence it -> {
                out.writeSigned(it.seat());
                out.writeBoolean(it.mayVote());
                out.writeBoolean(it.mayLead());
                out.writeVarint(it.term());
                out.writeBoolean(it.leads());
                out.writeVarint(it.seats().index());
                RaftCodec.writeSeats(out, it.seats().all());
                RaftCodec.writeSeats(out, it.seats().voters());
            }
        }
        return out.toBytes();
    }

    static Decoded<GroupMessage> read(Bytes bytes) {
        return Decoded.of(
                new CausalReader(bytes), in -> in.readBoolean() ? raft(in) : presence(in));
    }

    private static GroupMessage raft(CausalReader in) {
        return new Raft(
                in.readReplica(),
                RaftCodec.readSeat(in),
                in.readBoolean(),
                in.readVarint(),
                RaftCodec.read(in));
    }

    private static GroupMessage presence(CausalReader in) {
        return new Presence(
                in.readReplica(),
                in.readSigned(),
                in.readBoolean(),
                in.readBoolean(),
                RaftCodec.readInt(in),
                in.readBoolean(),
                new Seats(
                        in.readVarint(),
                        in.readAll("items", () -> RaftCodec.readSeat(in)),
                        in.readAll("items", () -> RaftCodec.readSeat(in))));
    }
}
