package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.List;
import java.util.Optional;

/// A message between a member and the leader. Any may be lost, repeated or overtaken.
sealed interface Message {
    int CALLS = 0;
    int TURN = 1;
    int OFFER = 2;
    int CONFIRM = 3;
    int HAS = 4;
    int LEAVING = 5;
    int RELAYED = 6;
    int ROUTE_CHECK = 7;
    int CONSENSUS = 8;
    int LOST = 9;

    /// Calls with consecutive numbers.
    ///
    /// @param process see [CallProgress]
    /// @param clock the events on the sender's disk; the calls run after them
    /// @param oldest the sender no longer waits for calls with lower numbers
    /// @param commands absent for a call that only the sender can run
    record Calls(
            long process,
            VectorClock clock,
            long oldest,
            long first,
            List<Optional<Bytes>> commands)
            implements Message {}

    /// The leader waits for an [Offer] of the entry after the counter `base`.
    record Turn(long base) implements Message {}

    /// @param entry empty if the sender has no calls left
    record Offer(Bytes entry) implements Message {}

    /// Asks for a [Has] as soon as these events are on disk.
    record Confirm(VectorClock clock) implements Message {}

    record Has(VectorClock clock) implements Message {}

    /// The sender is about to leave the cluster, and gives up its vote.
    record Leaving() implements Message {}

    /// A message on its way through other members: see [GroupRoutes].
    ///
    /// @param relays the number of nodes that have passed it on
    /// @param message of any other kind
    record Relayed(ReplicaId from, ReplicaId to, int relays, Message message) implements Message {}

    /// The sender does not hear the receiver directly, and asks for an echo.
    record RouteCheck(boolean isEcho) implements Message {}

    /// A message of the consensus library.
    record Consensus(Bytes message) implements Message {}

    /// The leader finds these events at no member: see [LostEntries].
    record Lost(VectorClock events) implements Message {}

    default Bytes bytes() {
        var out = new CausalWriter();
        write(out);
        return out.toBytes();
    }

    private void write(CausalWriter out) {
        switch (this) {
            case Calls(var process, var clock, var oldest, var first, var commands) -> {
                out.writeByte(CALLS);
                out.writeLong(process);
                out.writeClock(clock);
                out.writeVarint(oldest);
                out.writeVarint(first);
                out.writeVarint(commands.size());
                for (var command : commands) {
                    out.writeBoolean(command.isPresent());
                    command.ifPresent(out::writeBytes);
                }
            }
            case Turn(var base) -> {
                out.writeByte(TURN);
                out.writeVarint(base);
            }
            case Offer(var entry) -> {
                out.writeByte(OFFER);
                out.writeBytes(entry);
            }
            case Confirm(var clock) -> {
                out.writeByte(CONFIRM);
                out.writeClock(clock);
            }
            case Has(var clock) -> {
                out.writeByte(HAS);
                out.writeClock(clock);
            }
            case Lost(var events) -> {
                out.writeByte(LOST);
                out.writeClock(events);
            }
            case Leaving() -> out.writeByte(LEAVING);
            case Relayed(var from, var to, var relays, var message) -> {
                out.writeByte(RELAYED);
                out.writeReplica(from);
                out.writeReplica(to);
                out.writeVarint(relays);
                message.write(out);
            }
            case RouteCheck(var isEcho) -> {
                out.writeByte(ROUTE_CHECK);
                out.writeBoolean(isEcho);
            }
            case Consensus(var message) -> {
                out.writeByte(CONSENSUS);
                out.writeBytes(message);
            }
        }
    }

    static Decoded<Message> read(Bytes bytes) {
        return Decoded.of(new CausalReader(bytes), Message::readKind);
    }

    private static Message readKind(CausalReader in) {
        var kind = in.readByte();
        return kind == RELAYED
                ? new Relayed(
                        in.readReplica(),
                        in.readReplica(),
                        (int) in.readVarint(GroupRoutes.MOST_RELAYS, "a number of relays"),
                        readDirect(in, in.readByte()))
                : readDirect(in, kind);
    }

    private static Message readDirect(CausalReader in, int kind) {
        return switch (kind) {
            case CALLS ->
                    new Calls(
                            in.readLong(),
                            in.readClock(),
                            in.readCounter(),
                            in.readCounter(),
                            in.readAll("commands", () -> readCommand(in)));
            case TURN -> new Turn(in.readCounter());
            case OFFER -> new Offer(in.readBytes());
            case CONFIRM -> new Confirm(in.readClock());
            case HAS -> new Has(in.readClock());
            case LOST -> new Lost(in.readClock());
            case LEAVING -> new Leaving();
            case ROUTE_CHECK -> new RouteCheck(in.readBoolean());
            case CONSENSUS -> new Consensus(in.readBytes());
            default -> throw in.malformed(0, "a kind of message", "kind " + kind);
        };
    }

    private static Optional<Bytes> readCommand(CausalReader in) {
        return in.readBoolean() ? Optional.of(in.readBytes()) : Optional.empty();
    }
}
