package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import io.minidote.link.Priority;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// The large messages to one peer that have begun, and whose end no receipt has confirmed. They
/// outlast a connection, so that the next one can continue them; [IncompleteMessages] is the other
/// end.
///
/// After a connection, only the oldest message of each lane stays. If the peer has already
/// completed that one, at most a window of later bytes is lost.
final class UnconfirmedMessages {

    /// No two messages of a process have the same number, even if a peer is forgotten and learnt
    /// again.
    private static final AtomicLong NUMBERS = new AtomicLong();

    /// A message, and the first byte that the peer lacks.
    record Rest(Priority lane, long number, Bytes message, int from) {
        int left() {
            return message.length() - from;
        }

        Rest from(int next) {
            return new Rest(lane, number, message, next);
        }
    }

    private static final class Entry {
        final Rest whole;

        /// The bytes of the present connection up to its last piece, once that is sent.
        long end = Long.MAX_VALUE;

        boolean countsAsSent;

        Entry(Rest whole) {
            this.whole = whole;
        }
    }

    /// Oldest first.
    private final List<Entry> entries = new ArrayList<>();

    private final AtomicLong lost;
    private long resumedBytes;

    /// @param lost counts the messages that are dropped before their last piece
    UnconfirmedMessages(AtomicLong lost) {
        this.lost = lost;
    }

    /// Gives a number to a message whose first piece is about to be sent.
    synchronized Rest begin(Priority lane, Bytes message) {
        var whole = new Rest(lane, NUMBERS.incrementAndGet(), message, 0);
        entries.add(new Entry(whole));
        return whole;
    }

    /// The last piece of a message ends at this position of the connection.
    synchronized void ended(long number, long position) {
        for (var entry : entries) {
            if (entry.whole.number() == number) {
                entry.end = position;
                entry.countsAsSent = true;
            }
        }
    }

    /// The peer has read the connection up to this position.
    synchronized void confirmed(long position) {
        if (!entries.isEmpty()) {
            drop(entry -> entry.end <= position);
        }
    }

    /// The connection has ended.
    synchronized void broke() {
        var lanes = EnumSet.noneOf(Priority.class);
        drop(entry -> !lanes.add(entry.whole.lane()));
        entries.forEach(entry -> entry.end = Long.MAX_VALUE);
    }

    /// Returns the messages whose beginning the peer has, and drops the others.
    synchronized List<Rest> resume(List<LinkFrame.Prefix> prefixes) {
        var rests = new ArrayList<Rest>();
        drop(entry -> {
            for (var prefix : prefixes) {
                if (prefix.number() == entry.whole.number()
                        && prefix.length() < entry.whole.left()) {
                    rests.add(entry.whole.from(prefix.length()));
                    resumedBytes += prefix.length();
                    return false;
                }
            }
            return true;
        });
        return rests;
    }

    synchronized void clear() {
        drop(_ -> true);
    }

    private void drop(Predicate<Entry> isDropped) {
        for (var each = entries.iterator(); each.hasNext(); ) {
            var entry = each.next();
            if (isDropped.test(entry)) {
                each.remove();
                lost.addAndGet(entry.countsAsSent ? 0 : 1);
            }
        }
    }

    synchronized boolean has(Priority lane) {
        return entries.stream().anyMatch(entry -> entry.whole.lane() == lane);
    }

    synchronized long bytes() {
        return entries.stream().mapToLong(entry -> entry.whole.left()).sum();
    }

    /// The bytes that a new connection did not have to carry again.
    synchronized long resumedBytes() {
        return resumedBytes;
    }
}
