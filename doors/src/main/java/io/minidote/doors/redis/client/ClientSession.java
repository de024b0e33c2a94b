package io.minidote.doors.redis.client;

import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.codec.SessionToken;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.ReplicaAccess;
import io.minidote.state.View;
import java.time.InstantSource;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/// The clock of one client, and the views that it reads. Runs on the connection's event loop.
public final class ClientSession {

    private final ReplicaAccess replica;

    /// The replica's time.
    private final InstantSource time;

    /// Covers every reply to this client, and the clocks that it has sent.
    private VectorClock seen = VectorClock.EMPTY;

    /// Covers the latest update of this client.
    private VectorClock wrote = VectorClock.EMPTY;

    /// The clocks that the client has presented, by the name of their shard.
    private final Map<String, VectorClock> presented = new TreeMap<>();

    public ClientSession(ReplicaAccess replica) {
        this.replica = replica;
        time = replica::now;
    }

    /// Covers the latest update of this client.
    public VectorClock wrote() {
        return wrote;
    }

    public void wrote(VectorClock clock) {
        saw(clock);
        wrote = clock.isEmpty() ? wrote : clock;
    }

    /// Covers every reply to this client, and the clocks that it has sent.
    public VectorClock seen() {
        return seen;
    }

    /// Later requests of this client wait until the replica has what `clock` covers.
    public void saw(VectorClock clock) {
        seen = seen.join(clock);
    }

    /// MINIDOTE.CLOCK: the client's clock as text, which it can present at another replica. With
    /// NODE it covers the replies to all clients of this node. With LAST it names only the latest
    /// update of this replica; no replica shows that without the updates that precede it.
    public Answer clock(Request request) {
        if (request.size() == 2 && request.keyword(1).equals("LAST")) {
            var self = replica.replica();
            var last = VectorClock.EMPTY.with(self, replica.view().clock().get(self));
            return Answer.bulk(SessionToken.print(replica.shards(), last));
        }
        if (request.size() == 2 && request.keyword(1).equals("NODE")) {
            saw(replica.view().clock());
        } else if (request.size() > 1) {
            return Errors.wrongArity("minidote.clock");
        }
        return Answer.bulk(
                SessionToken.print(replica.shards(), replica.view().membership().abridged(seen)));
    }

    /// The newest view without expired content. It becomes a part of the client's clock.
    public View newestView() {
        var view = replica.view().at(time);
        saw(view.clock());
        return view;
    }

    /// [#newestView] for commands.
    public ReadContext readContext() {
        return ReadContext.of(newestView(), time);
    }

    /// Keeps the clocks in a valid token for requests that ask other shards.
    public void presented(String token) {
        for (var part : token.split(",", -1)) {
            var colon = part.indexOf(':');
            if (colon > 0
                    && ClockText.parse(part.substring(colon + 1))
                            instanceof Decoded.Value<VectorClock>(var clock)) {
                presented.merge(part.substring(0, colon), clock, VectorClock::join);
            }
        }
    }

    /// These clocks as a token; empty if there are none.
    public String otherShards() {
        var token = new StringJoiner(",");
        presented.forEach((shard, clock) -> token.add(shard + ":" + ClockText.print(clock)));
        return token.toString();
    }
}
