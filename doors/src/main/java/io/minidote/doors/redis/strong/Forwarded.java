package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.RequestContext;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.ReadMark;
import io.minidote.replica.RequestId;
import io.minidote.state.SealedAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The part of a request that the leader needs to run it.
///
/// @param requests one command, or those of a transaction
/// @param watched the keys that must be unchanged
public record Forwarded(Kind kind, List<Request> requests, List<ReadMark> watched) {

    public enum Kind {
        COMMAND,
        TRANSACTION,

        /// A transaction that fails, because its WATCH was refused.
        UNWATCHABLE
    }

    /// The client of a request.
    ///
    /// @param protocol the version in which it gets the reply
    /// @param id of MINIDOTE.ONCE
    public record Sender(Bytes user, int protocol, Optional<NamedRequest> id) {

        static Sender read(CausalReader in) {
            return new Sender(
                    in.readBytes(),
                    in.readByte(),
                    in.readBoolean() ? Optional.of(readId(in)) : Optional.empty());
        }

        private static NamedRequest readId(CausalReader in) {
            return new NamedRequest(
                    new RequestId(in.readBytes()),
                    Optional.of(new SealedAnswer.Seal(in.readBytes(), in.readBytes())),
                    in.readBoolean());
        }

        private void write(CausalWriter out) {
            out.writeBytes(user);
            out.writeByte(protocol);
            out.writeBoolean(id.isPresent());
            id.ifPresent(named -> {
                var seal = named.seal().orElseThrow();
                out.writeBytes(named.id().bytes());
                out.writeBytes(seal.user());
                out.writeBytes(seal.request());
                out.writeBoolean(named.readsAll());
            });
        }
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /// The same requests with other rights.
    Forwarded as(Permissions rights) {
        var others =
                requests.stream()
                        .map(it ->
                                new Request(
                                        it.bucket(),
                                        it.from(0).toArray(Bytes[]::new),
                                        it.seed(),
                                        it.door(),
                                        Optional.of(rights)))
                        .toList();
        return new Forwarded(kind, others, watched);
    }

    Bytes write(Sender sender) {
        var out = new CausalWriter();
        sender.write(out);
        out.writeVarint(KINDS.indexOf(kind));
        out.writeVarint(requests.size());
        for (var request : requests) {
            out.writeVarint(request.size());
            request.from(0).forEach(out::writeBytes);
            out.writeBytes(request.bucket());
            out.writeLong(request.seed());
        }
        out.writeVarint(watched.size());
        for (var mark : watched) {
            out.writeBytes(mark.bucket());
            out.writeBytes(mark.key());
            out.writeClock(mark.since());
            out.writeBoolean(mark.held());
        }
        return out.toBytes();
    }

    /// Reads the bytes behind the [Sender].
    static Forwarded read(CausalReader in, RequestContext door, Permissions rights) {
        var kind = KINDS.get((int) in.readVarint(KINDS.size() - 1L, "a kind of request"));
        var requests = new ArrayList<Request>();
        for (var left = in.readCount("commands"); left > 0; left--) {
            var words = new Bytes[in.readCount("words")];
            for (var i = 0; i < words.length; i++) {
                words[i] = in.readBytes();
            }
            requests.add(
                    new Request(in.readBytes(), words, in.readLong(), door, Optional.of(rights)));
        }
        var watched = new ArrayList<ReadMark>();
        for (var left = in.readCount("watched keys"); left > 0; left--) {
            watched.add(
                    new ReadMark(in.readBytes(), in.readBytes(), in.readClock(), in.readBoolean()));
        }
        in.end();
        return new Forwarded(kind, requests, watched);
    }
}
