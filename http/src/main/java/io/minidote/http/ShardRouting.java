package io.minidote.http;

import io.minidote.codec.ClockText;
import io.minidote.codec.SessionToken;
import io.minidote.doors.users.Access;
import io.minidote.replica.Response;
import io.minidote.shard.Shard;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import io.minidote.state.Move;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rules for requests at a node of a shard: slots, and session tokens in place of clocks.
record ShardRouting(ShardMap shards) {

    private static final ScopedValue<String> TOKEN = ScopedValue.newInstance();

    /// The clocks in the current request that name their shard, for a route that asks other shards.
    static String otherShards() {
        return Stream.of(TOKEN.orElse("").split(","))
                .filter(part -> part.contains(":"))
                .collect(Collectors.joining(","));
    }

    /// The problem for a request about data during and after a move.
    static Problem refusal(Move move, Access access) {
        if (!move.hasMoved()) {
            return Problem.of(new Response.Loading(Move.FILLING));
        }
        var slot = slots(access).findFirst().orElse(Slots.NONE);
        return otherShard(move.successor(slot), slot, move.redirection(slot));
    }

    private static IntStream slots(Access access) {
        return access.keys().stream()
                .filter(use -> !use.isPrefix())
                .mapToInt(use -> Slots.of(use.key()));
    }

    private static Problem otherShard(Shard owner, int slot, String why) {
        var problem = new Problem(ProblemType.OTHER_SHARD, why);
        return (slot == Slots.NONE ? problem : problem.with("slot", slot))
                .with("shard", owner.name())
                .with("address", owner.address());
    }

    /// The problem if a key belongs to another shard, or if the keys don't share a slot. The keys
    /// of a watch need not.
    Optional<Problem> refusal(Access access) {
        var slots = slots(access);
        var slot =
                access.command().equals(Gate.WATCH)
                        ? slots.filter(each -> !shards.serves(each)).findFirst().orElse(Slots.NONE)
                        : slots.reduce(Slots.NONE, Slots::common);
        if (shards.serves(slot)) {
            return Optional.empty();
        }
        if (slot == Slots.SEVERAL) {
            return Optional.of(new Problem(ProblemType.CROSS_SLOT, shards.refusal(slot)));
        }
        return Optional.of(otherShard(shards.owner(slot), slot, shards.refusal(slot)));
    }

    /// Shows a route only this shard's part of the client's token, and adds the other parts to the
    /// reply.
    HttpAnswer answer(Call call, Move move, Function<Call, HttpAnswer> route) {
        var token = call.headers().get(Call.CLOCK, "0");
        call.headers()
                .set(
                        Call.CLOCK,
                        ClockText.print(
                                Call.clock(shards, move, token, "the header " + Call.CLOCK)));
        var answer = ScopedValue.where(TOKEN, token).call(() -> route.apply(call));
        if (!(answer instanceof Reply reply)) {
            return answer;
        }
        var clock = reply.headers().get(Call.CLOCK);
        return clock == null
                ? reply
                : reply.with(Call.CLOCK, SessionToken.with(shards, token, clock));
    }
}
