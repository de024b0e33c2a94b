package io.minidote.comparison;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.broadcast.ComparisonMessage.Answer;
import io.minidote.broadcast.ComparisonMessage.Ask;
import io.minidote.broadcast.ComparisonMessage.Keys;
import io.minidote.broadcast.ComparisonMessage.Range;
import io.minidote.broadcast.ComparisonMessage.Sums;
import io.minidote.broadcast.KeyName;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Folds;
import io.minidote.membership.Upgrade;
import io.minidote.state.Digest;
import io.minidote.state.View;
import io.minidote.store.KeyMap;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes the answer to one request for checksums. Any thread may run it.
public final class HashJob {
    /// Maximum keys in an answer. Only keys that were chosen to share a place are that many.
    private static final int MOST_KEYS = 1_024;

    /// The checksum of a key whose value can't be decoded.
    private static final long UNREADABLE = -1;

    /// @param skipped the keys of the range that were left out because they changed
    public record Result(ReplicaId coordinator, Ask ask, Answer answer, Set<KeyName> skipped) {}

    private final ReplicaId coordinator;
    private final Ask ask;
    private final View view;
    private final Folds folds;
    private final Iterable<KeyName> changed;
    private final Optional<Set<KeyName>> only;
    private final Predicate<KeyName> isLeftOut;
    private final boolean isUrgent;

    private final Set<KeyName> skipped = new LinkedHashSet<>();
    private final long[] subranges = new long[Range.SUBRANGES];
    private final TreeMap<KeyName, Long> named = new TreeMap<>();
    private long keys;

    /// The key whose value is being read.
    private @Nullable KeyName reading;

    /// @param folds has all marks in the highest clock of the request, which `view` may lack
    /// @param only the keys to compare, if not all of the range
    /// @param isLeftOut accepts the keys that are not compared
    HashJob(
            ReplicaId coordinator,
            Ask ask,
            View view,
            Folds folds,
            Iterable<KeyName> changed,
            Optional<Set<KeyName>> only,
            Predicate<KeyName> isLeftOut,
            boolean isUrgent) {
        this.coordinator = coordinator;
        this.ask = ask;
        this.view = view;
        this.folds = folds;
        this.changed = changed;
        this.only = only;
        this.isLeftOut = isLeftOut;
        this.isUrgent = isUrgent;
    }

    /// Whether its comparison makes no pauses: an operator waits for it, or it has found a
    /// difference.
    public boolean isUrgent() {
        return isUrgent;
    }

    /// The probable weight of its keys.
    public long weight() {
        return only.isPresent()
                ? 0
                : view.objects().weight() >> (Range.ALL.bits() - ask.range().bits());
    }

    /// The number of members that sort before one.
    public int position(ReplicaId member) {
        return view.membership().remaining().headSet(member).size();
    }

    public Result run() {
        return run(() -> {});
    }

    /// @param betweenSteps may let the thread rest, also inside a large value
    public Result run(Runnable betweenSteps) {
        // Members drop metadata at different times. All of it that they could drop is left out.
        var hasher = new Digest.Hasher(ask.high(), ask.high(), folds, betweenSteps);
        for (var name : changed) {
            if (isAsked(name) && (only.isEmpty() || only.get().contains(name))) {
                skipped.add(name);
            }
        }
        if (only.isPresent()) {
            only.get()
                    .forEach(name ->
                            walk(
                                    hasher,
                                    name.bucket(),
                                    new Range(place(name), 0),
                                    name.key()::equals));
        } else {
            view.objects()
                    .buckets()
                    .forEach(bucket -> walk(hasher, bucket, ask.range(), _ -> true));
        }
        Answer answer =
                ask.namesKeys()
                        ? new Keys(ask.round(), ask.range(), named)
                        : new Sums(
                                ask.round(),
                                ask.range(),
                                keys,
                                Arrays.stream(subranges).boxed().toList());
        return new Result(coordinator, ask, answer, skipped);
    }

    private static long place(KeyName name) {
        return PersistentMap.place(name.key());
    }

    private boolean isAsked(KeyName name) {
        return ask.range().contains(place(name)) && !isLeftOut.test(name);
    }

    private void walk(Digest.Hasher hasher, Bytes bucket, Range range, Predicate<Bytes> wanted) {
        var content = view.objects().keys(bucket);
        var next = range.from();
        do {
            try {
                next =
                        content.walk(
                                next,
                                range.bits() == 0 ? 1 : KeyMap.SOME,
                                key -> wanted.test(key) && begins(new KeyName(bucket, key)),
                                (key, slot) ->
                                        add(
                                                new KeyName(bucket, key),
                                                hasher.hash(bucket, key, slot)));
            } catch (RuntimeException damaged) { // a finding, and no reason to stop the node
                var name = reading;
                if (name == null) {
                    throw damaged;
                }
                add(name, UNREADABLE);
                next = Math.max(next, place(name)) + 1;
            }
        } while (next != PersistentMap.START && range.contains(next));
    }

    private boolean begins(KeyName name) {
        reading = isAsked(name) && !skipped.contains(name) ? name : null;
        return reading != null;
    }

    private void add(KeyName name, long hash) {
        reading = null;
        if (hash == 0) {
            return;
        }
        keys += name.bucket().equals(Upgrade.BUCKET) ? 0 : 1;
        subranges[ask.range().subrangeOf(place(name))] += hash;
        if (ask.namesKeys()) {
            named.merge(name.shortened(), hash, Long::sum);
            if (named.size() > MOST_KEYS) { // the last name stands for all behind it
                var last = named.pollLastEntry();
                named.merge(named.lastKey(), last.getValue(), Long::sum);
            }
        }
    }
}
