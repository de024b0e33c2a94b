package io.minidote.http;

import io.minidote.codec.ClockText;
import io.minidote.codec.SessionToken;
import io.minidote.doors.users.Access;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import java.util.Optional;
import java.util.function.Function;

/// The rules for requests at a node of a shard: slots, and session tokens in place of clocks.
record ShardRouting(ShardMap shards) {

    /// The problem if a key belongs to another shard, or if the keys don't share a slot. The keys
    /// of a watch need not.
    Optional<Problem> refusal(Access access) {
        var slots =
                access.keys().stream()
                        .filter(use -> !use.isPrefix())
                        .mapToInt(use -> Slots.of(use.key()));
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
        var owner = shards.owner(slot);
        return Optional.of(
                new Problem(ProblemType.OTHER_SHARD, shards.refusal(slot))
                        .with("slot", slot)
                        .with("shard", owner.name())
                        .with("address", owner.address()));
    }

    /// Shows a route only this shard's part of the client's token, and adds the other parts to the
    /// reply.
    HttpAnswer answer(Call call, Function<Call, HttpAnswer> route) {
        var token = call.headers().get(Call.CLOCK, "0");
        call.headers()
                .set(
                        Call.CLOCK,
                        ClockText.print(Call.clock(shards, token, "the header " + Call.CLOCK)));
        var answer = route.apply(call);
        if (!(answer instanceof Reply reply)) {
            return answer;
        }
        var clock = reply.headers().get(Call.CLOCK);
        return clock == null
                ? reply
                : reply.with(Call.CLOCK, SessionToken.with(shards, token, clock));
    }
}
