package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.PersistentMap;
import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/// The answers to requests with an id, so that a repeated request gets its answer without running
/// again. An immutable value.
///
/// Each user has its own ids. If several users choose the same id, the earliest answer is kept
/// under the id itself. The others are kept under an alias.
///
/// Replicas with equal clocks may remember different answers, because each drops them by its own
/// [DedupWindow]. So they are not included in a [Digest].
///
/// @param byId the first answer to each request, by the id that its client chose
/// @param byTime the same requests, the oldest first
public record RememberedReplies(
        PersistentMap<Bytes, Answer> byId, PersistentSortedSet<Moment> byTime) implements Weighed {

    public static final RememberedReplies NONE =
            new RememberedReplies(PersistentMap.empty(), PersistentSortedSet.empty());

    /// @param answer the answer to the client, usually as a [SealedAnswer]
    /// @param time commit time of the transaction
    /// @param by the first dot of the transaction
    public record Answer(Bytes answer, HybridTime time, Dot by) implements Weighed {

        private Optional<Bytes> user() {
            return SealedAnswer.user(answer);
        }

        @Override
        public long weight() {
            return Weighed.object(12) + answer.weight() + time.weight() + by.weight();
        }
    }

    /// A request in the order of time. Its answer is weighed in [#byId].
    public record Moment(HybridTime time, Dot by, Bytes request)
            implements Comparable<Moment>, Weighed {

        private static final Comparator<Moment> ORDER =
                Comparator.comparing(Moment::time).thenComparing(Moment::by);

        @Override
        public int compareTo(Moment other) {
            return ORDER.compare(this, other);
        }

        @Override
        public long weight() {
            return Weighed.object(12);
        }
    }

    private static Moment moment(Bytes request, Answer answer) {
        return new Moment(answer.time(), answer.by(), request);
    }

    @Override
    public long weight() {
        return byId.weight() + byTime.weight();
    }

    public int size() {
        return byTime.size();
    }

    public Optional<Answer> find(Bytes request) {
        return byId.find(request);
    }

    /// The answer to a request of a user, or one under this id whose user is unknown.
    ///
    /// @param user its fingerprint; empty to accept the answer to any user
    public Optional<Answer> find(Bytes request, Optional<Bytes> user) {
        if (user.isEmpty()) {
            return find(request);
        }
        return find(alias(request, user.get()))
                .or(() ->
                        find(request)
                                .filter(answer ->
                                        answer.user().map(user.get()::equals).orElse(true)));
    }

    private static Bytes alias(Bytes request, Bytes user) {
        return new Fingerprint().add(user).add(request).finish();
    }

    /// Adds an answer. Two replicas may have answered the same request concurrently; then the
    /// answer that was committed first is kept at all replicas.
    public RememberedReplies with(Bytes request, Answer answer) {
        var moment = moment(request, answer);
        if (byTime.contains(moment)) {
            return this; // a merged state may have under an alias what this one has under the id
        }
        var known = byId.find(request);
        if (known.isEmpty()) {
            return new RememberedReplies(byId.with(request, answer), byTime.with(moment));
        }
        var before = moment(request, known.get());
        return before.compareTo(moment) <= 0
                ? withLater(request, known.get(), answer)
                : new RememberedReplies(
                                byId.with(request, answer), byTime.without(before).with(moment))
                        .withLater(request, answer, known.get());
    }

    /// Keeps the later of two answers under one id if it is for another user.
    private RememberedReplies withLater(Bytes request, Answer first, Answer later) {
        var user = later.user();
        return user.isEmpty() || user.equals(first.user())
                ? this
                : with(alias(request, user.get()), later);
    }

    /// The answers of two replicas together.
    public RememberedReplies merge(RememberedReplies other) {
        if (byTime.isEmpty()) {
            return other;
        }
        var merged = this;
        for (var moment : other.byTime.list()) {
            var answer = other.find(moment.request()).orElseThrow();
            merged = merged.with(moment.request(), answer);
        }
        return merged;
    }

    /// The latest answers, at most `count`.
    public RememberedReplies atMost(int count) {
        return atMost(count, Instant.MAX);
    }

    /// The same, but answers from after `ahead` keep at most half of the places. They come from a
    /// wrong clock. As the latest ones, they would displace each new answer until that time.
    public RememberedReplies atMost(int count, Instant ahead) {
        var left = this;
        while (left.size() > count) {
            var middle = left.byTime.at(left.size() - Math.ceilDiv(count, 2) - 1);
            left =
                    middle.time().instant().isAfter(ahead)
                            ? left.without(middle)
                            : left.withoutOldest();
        }
        return left;
    }

    /// The same for a maximum weight.
    public RememberedReplies within(long weight, Instant ahead) {
        var left = this;
        while (left.weight() > weight && left.size() > 0) {
            left = left.atMost(left.size() - 1, ahead);
        }
        return left;
    }

    /// The answers since a time.
    public RememberedReplies since(Instant when) {
        var left = this;
        while (left.size() > 0 && left.byTime.at(0).time().instant().isBefore(when)) {
            left = left.withoutOldest();
        }
        return left;
    }

    /// The number of answers from before a time.
    public int countBefore(Instant when) {
        var from = 0;
        var to = size();
        while (from < to) {
            var middle = (from + to) >>> 1;
            if (byTime.at(middle).time().instant().isBefore(when)) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private RememberedReplies withoutOldest() {
        return without(byTime.at(0));
    }

    private RememberedReplies without(Moment moment) {
        return new RememberedReplies(byId.without(moment.request()), byTime.without(moment));
    }
}
