package io.minidote.link.repeats;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.link.Link;
import io.minidote.link.Priority;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/// Hands messages to the link, as repeats where that is possible. The messages to a peer keep their
/// order.
///
/// One thread at a time sends and flushes. Any thread may call the other methods.
public final class RepeatWriter {

    private final Link link;

    /// The peers that read repeats, by name.
    private final Map<String, ToPeer> peers = new ConcurrentHashMap<>();

    private final List<ToPeer> unflushed = new ArrayList<>();

    public RepeatWriter(Link link) {
        this.link = link;
    }

    /// Notes that a peer reads repeats.
    public void begin(String peer) {
        peers.computeIfAbsent(peer, ToPeer::new);
    }

    public boolean hasBegun(String peer) {
        return peers.containsKey(peer);
    }

    /// Sends only whole messages to a peer, until the next [#begin].
    public void end(String peer) {
        peers.remove(peer);
    }

    /// @param bytes those of `message`
    public void send(String peer, PeerMessage message, Bytes bytes) {
        var priority = Priority.of(message);
        var kind = RepeatedKind.of(message);
        var to = kind == null ? null : peers.get(peer);
        if (kind == null || to == null || !to.add(kind, bytes, priority)) {
            flush();
            link.send(peer, bytes, priority);
        }
    }

    /// Sends a whole message by [Link#sendPromptly].
    public void sendPromptly(String peer, PeerMessage message, Bytes bytes) {
        flush();
        link.sendPromptly(peer, bytes, Priority.of(message));
    }

    /// Sends the repeats that wait for further messages.
    public void flush() {
        unflushed.forEach(ToPeer::flush);
        unflushed.clear();
    }

    private final class ToPeer {
        private final String name;
        private final Map<RepeatedKind, Bytes> bases = new EnumMap<>(RepeatedKind.class);

        /// The unsent repeat, and the checksum of its messages.
        private final ByteWriter repeat = new ByteWriter(64);

        private final CRC32C checksum = new CRC32C();
        private Priority lane = Priority.URGENT;

        ToPeer(String name) {
            this.name = name;
        }

        /// Adds a message to the repeat, or else makes it the base.
        boolean add(RepeatedKind kind, Bytes message, Priority priority) {
            var base = bases.get(kind);
            var changes = base == null ? Integer.MAX_VALUE : differences(base, message);
            if (base == null || changes > kind.mostChanges) {
                bases.put(kind, message);
                return false;
            }
            if (priority != lane) {
                flush();
                lane = priority;
            }
            if (repeat.length() == 0) {
                unflushed.add(this);
            }
            repeat.writeByte(RepeatedKind.ALL.indexOf(kind));
            repeat.writeVarint(changes);
            for (var at = 0; changes > 0; at++) {
                if (base.at(at) != message.at(at)) {
                    repeat.writeVarint(at);
                    repeat.writeByte(message.at(at));
                    changes--;
                }
            }
            message.addTo(checksum);
            return true;
        }

        void flush() {
            if (repeat.length() > 0) {
                var out = new ByteWriter(1 + Integer.BYTES + repeat.length());
                out.writeByte(RepeatedKind.REPEAT);
                out.writeInt((int) checksum.getValue());
                out.writeRaw(repeat.toBytes());
                repeat.clear();
                checksum.reset();
                link.send(name, out.toBytes(), lane);
            }
        }
    }

    private static int differences(Bytes base, Bytes message) {
        if (base.length() != message.length()) {
            return Integer.MAX_VALUE;
        }
        var count = 0;
        for (var at = 0; at < base.length(); at++) {
            count += base.at(at) == message.at(at) ? 0 : 1;
        }
        return count;
    }
}
