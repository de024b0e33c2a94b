package io.minidote.codec;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.near.Fitness;
import io.minidote.near.NearMessage;
import io.minidote.near.Stance;
import java.util.List;
import java.util.Optional;

/// Encodes and decodes the messages of near hubs.
final class NearCodec {

    private static final int PROBE = 0;
    private static final int ECHO = 1;
    private static final int GREETING = 2;
    private static final int COPIED = 3;
    private static final int FAREWELL = 4;
    private static final int OPEN = 5;
    private static final int PIECE = 6;
    private static final int CLOSE = 7;
    private static final int FORWARDED = 8;

    /// Both by the numbers that are written for them.
    private static final List<Fitness> FITNESSES =
            List.of(
                    Fitness.FIT,
                    Fitness.SHAKY,
                    Fitness.TROUBLED,
                    Fitness.STOPPING,
                    Fitness.LOADING);

    private static final List<Stance.Stage> STAGES =
            List.of(Stance.Stage.ENDING, Stance.Stage.GATHERING, Stance.Stage.SERVING);

    private NearCodec() {}

    static void write(NearMessage message, CausalWriter out) {
        switch (message) {
            case NearMessage.Probe(var sent) -> {
                out.writeByte(PROBE);
                out.writeLong(sent);
            }
            case NearMessage.Echo(
                            var sent,
                            var takesPart,
                            var isMember,
                            var primary,
                            var events) -> {
                out.writeByte(ECHO);
                out.writeLong(sent);
                out.writeBoolean(takesPart);
                out.writeBoolean(isMember);
                out.writeText(primary);
                out.writeVarint(events);
            }
            case NearMessage.Greeting(var stance, var near, var clock, var asks) -> {
                out.writeByte(GREETING);
                write(stance, out);
                out.writeAll(near, out::writeText);
                out.writeClock(clock);
                out.writeBoolean(asks);
            }
            case NearMessage.Copied(var events) -> {
                out.writeByte(COPIED);
                out.writeClock(events);
            }
            case NearMessage.Farewell(var isAnswer) -> {
                out.writeByte(FAREWELL);
                out.writeBoolean(isAnswer);
            }
            case NearMessage.Open(var tunnel, var run) -> {
                out.writeByte(OPEN);
                out.writeLong(tunnel);
                out.writeLong(run);
            }
            case NearMessage.Piece(var tunnel, var number, var consumed, var kind, var bytes) -> {
                out.writeByte(PIECE);
                out.writeLong(tunnel);
                out.writeVarint(number);
                out.writeVarint(consumed);
                out.writeByte(kind);
                out.writeBytes(bytes);
            }
            case NearMessage.Close(var tunnel) -> {
                out.writeByte(CLOSE);
                out.writeLong(tunnel);
            }
            case NearMessage.Forwarded(var from, var to, var inner) -> {
                out.writeByte(FORWARDED);
                out.writeText(from);
                out.writeText(to);
                write(inner, out);
            }
        }
    }

    private static void write(Stance stance, CausalWriter out) {
        out.writeLong(stance.run());
        out.writeBoolean(stance.claim().isPresent());
        stance.claim()
                .ifPresent(claim -> {
                    out.writeText(claim.node());
                    out.writeLong(claim.run());
                    out.writeVarint(claim.number());
                    out.writeByte(STAGES.indexOf(claim.stage()));
                    out.writeBoolean(claim.isFollowed());
                });
        out.writeBoolean(stance.forwards());
        out.writeBoolean(stance.hasMoved());
        out.writeByte(FITNESSES.indexOf(stance.fitness()));
    }

    static NearMessage read(CausalReader in) {
        var kind = in.readByte();
        return switch (kind) {
            case PROBE -> new NearMessage.Probe(in.readLong());
            case ECHO ->
                    new NearMessage.Echo(
                            in.readLong(),
                            in.readBoolean(),
                            in.readBoolean(),
                            in.readText(),
                            readNumber(in));
            case GREETING ->
                    new NearMessage.Greeting(
                            readStance(in),
                            in.readAll("names", in::readText),
                            in.readClock(),
                            in.readBoolean());
            case COPIED -> new NearMessage.Copied(in.readClock());
            case FAREWELL -> new NearMessage.Farewell(in.readBoolean());
            case FORWARDED ->
                    new NearMessage.Forwarded(
                            in.readText(), in.readText(), readOfTunnel(in.readByte(), in));
            default -> readOfTunnel(kind, in);
        };
    }

    private static NearMessage.OfTunnel readOfTunnel(int kind, CausalReader in) {
        return switch (kind) {
            case OPEN -> new NearMessage.Open(in.readLong(), in.readLong());
            case PIECE ->
                    new NearMessage.Piece(
                            in.readLong(),
                            readNumber(in),
                            readNumber(in),
                            in.readByte(),
                            in.readBytes());
            case CLOSE -> new NearMessage.Close(in.readLong());
            default ->
                    throw in.malformed(
                            in.position() - 1, "a kind of message of near hubs", "kind " + kind);
        };
    }

    private static Stance readStance(CausalReader in) {
        return new Stance(
                in.readLong(),
                in.readBoolean() ? Optional.of(readClaim(in)) : Optional.empty(),
                in.readBoolean(),
                in.readBoolean(),
                FITNESSES.get((int) in.readVarint(FITNESSES.size() - 1L, "a fitness")));
    }

    private static Stance.Claim readClaim(CausalReader in) {
        return new Stance.Claim(
                in.readText(),
                in.readLong(),
                readNumber(in),
                STAGES.get((int) in.readVarint(STAGES.size() - 1L, "a stage")),
                in.readBoolean());
    }

    private static long readNumber(CausalReader in) {
        return in.readVarint(Long.MAX_VALUE / 2, "a number");
    }
}
