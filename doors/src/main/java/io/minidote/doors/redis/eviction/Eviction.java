package io.minidote.doors.redis.eviction;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.doors.redis.pubsub.Subscriptions;
import io.minidote.doors.redis.statistics.KeyUse;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/// Evicts keys when memory is nearly full, as `maxmemory-policy` says.
///
/// An update that needs room removes other keys in its own transaction, as DEL would, and all
/// replicas follow. So each replica frees what its own clients need, and none frees it twice. Three
/// rules keep what is evicted from being more, or less, than that:
///
/// - Only memory counts that is free at once. What a removed counter leaves is kept until all
///   members know of it, so others are removed as well.
/// - A change at another replica is a use of a key, or the newest keys of others would go first.
/// - What others do to a key while it is evicted survives the removal: half of a hash, or a counter
///   from 0. So the names of evicted keys are announced, and a replica that has such a rest removes
///   it. Only a string that was set as a whole stays.
public final class Eviction {

    /// So many keys are compared for each that goes.
    private static final int SAMPLES = 10;

    /// So many keys are looked at for those that expire.
    private static final int MOST_LOOKS = 1_000;

    /// So many keys go with one update at most.
    private static final int MOST_KEYS = 128;

    /// What an entry takes beside its value, about.
    private static final int EACH = 100;

    /// This part of the memory is kept free: updates that have begun and are not visible yet are
    /// not in what is measured.
    private static final int SHARE_FREE = 64;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final long LEAST_FREE = 64 << 10;
    private static final long MOST_FREE = 16 << 20;

    private record Candidate(Bytes bucket, Bytes key, long rank) {}

    /// So key events call what it does.
    private static final Command EVICT =
            new CommandGroup("server")
                    .write(
                            "evict",
                            Command.Manner.TAKES,
                            Command.Keys.NONE,
                            "",
                            "",
                            (_, _) -> Answer.OK);

    private final ReplicaAccess replica;
    private final KeyUse use;
    private final KeyEvents keyEvents;
    private final int databases;

    /// `memory.max`, in bytes.
    private final long memory;

    /// Tells this door from others.
    private final Bytes self = Bytes.of(Long.toHexString(ThreadLocalRandom.current().nextLong()));

    private volatile EvictionPolicy policy = EvictionPolicy.NOEVICTION;

    /// `maxmemory`: 0 is as much as `memory.max`.
    private volatile long max;

    private final LongAdder evicted = new LongAdder();
    private Optional<Runnable> endNotice = Optional.empty();

    // Only the thread of the writer knows these.

    private View measured = View.EMPTY;

    /// By how much the data has grown since the view that is measured, and since the one before.
    private long growth;

    private long growthBefore;

    /// @param memory `memory.max`, in bytes
    public Eviction(
            ReplicaAccess replica, KeyUse use, KeyEvents keyEvents, int databases, long memory) {
        this.replica = replica;
        this.use = use;
        this.keyEvents = keyEvents;
        this.databases = databases;
        this.memory = memory;
        replica.listen(this::clean);
    }

    public EvictionPolicy policy() {
        return policy;
    }

    public long max() {
        return max == 0 ? memory : Math.min(max, memory);
    }

    public void max(long bytes) {
        max = bytes;
    }

    public long evicted() {
        return evicted.sum();
    }

    public synchronized void policy(EvictionPolicy chosen) {
        policy = chosen;
        use.beExact(chosen.byUse(), chosen.byFrequency());
        endNotice.ifPresent(Runnable::run);
        endNotice = chosen.byUse() ? Optional.of(replica.notice(this::noteUse)) : Optional.empty();
    }

    private void noteUse(KeyChange notice) {
        if (notice instanceof KeyChange.Changed changed && changed.after()) {
            use.note(changed.bucket(), changed.key(), System.nanoTime());
        }
    }

    // --- making room

    /// An intent that first removes keys if memory is nearly full, or refuses, as the policy says.
    /// Otherwise the same intent.
    ///
    /// @param adds whether it may need memory
    public Intent makingRoom(boolean adds, Request request, Intent intent) {
        if (!adds || admitsAll()) {
            return intent;
        }
        if (policy == EvictionPolicy.NOEVICTION) {
            return intent.instead(_ -> new Intent.Outcome.Done(Errors.OUT_OF_MEMORY));
        }
        return intent.instead(writing -> {
            makeRoom(writing, request);
            return intent.on(writing);
        });
    }

    /// Whether updates neither evict keys nor are refused for `maxmemory`.
    public boolean admitsAll() {
        return policy == EvictionPolicy.NOEVICTION
                && (max == 0 || replica.view().objects().weight() <= max());
    }

    private long free() {
        return Math.clamp(max() / SHARE_FREE, LEAST_FREE, MOST_FREE);
    }

    private void makeRoom(Writing writing, Request request) {
        var bytes = request.weight() + EACH;
        var view = replica.view();
        if (view != measured) {
            measured = view;
            growthBefore = growth;
            growth = 0;
        }
        growth += bytes;
        var lacking = view.objects().weight() + growthBefore + growth - (max() - free());
        if (lacking > 0) {
            keyEvents.note(writing.next(), EVICT, request);
            growth -= evict(writing, Math.min(lacking, 4 * bytes));
        }
    }

    /// Removes keys until so many bytes are free.
    ///
    /// @return how many are
    private long evict(Writing writing, long bytes) {
        var random = new SplittableRandom(writing.next().counter());
        var free = 0L;
        var names = new ArrayList<>(List.of(self, Bytes.of(policy.toString())));
        while (free < bytes && names.size() < 2 * MOST_KEYS) {
            var next = choose(writing, random);
            if (next.isEmpty()) {
                break;
            }
            var bucket = next.get().bucket();
            var key = next.get().key();
            free += remove(writing, bucket, key);
            names.add(bucket);
            names.add(key);
            evicted.increment();
        }
        // Earlier releases would show it to clients.
        if (names.size() > 2 && writing.isUpgraded()) {
            writing.announce(new Announcement(Subscriptions.EVICTED, Names.write(names)));
        }
        return free;
    }

    /// The one of some keys that is to go first.
    private Optional<Candidate> choose(Writing writing, SplittableRandom random) {
        var bucket = Databases.bucket(database(writing, random));
        var keys = writing.bucket(bucket);
        var found = new ArrayList<Candidate>();
        var place = random.nextLong(Bucket.PLACES);
        for (var looks = 0;
                keys.count() > 0 && found.size() < SAMPLES && looks < MOST_LOOKS;
                looks += SAMPLES) {
            place =
                    keys.walk(
                            place,
                            SAMPLES,
                            (key, types) ->
                                    candidate(writing, random, bucket, key, types)
                                            .ifPresent(found::add));
        }
        return found.stream().max(Comparator.comparingLong(Candidate::rank));
    }

    /// Nothing where a key may not be evicted.
    private Optional<Candidate> candidate(
            Writing writing,
            SplittableRandom random,
            Bytes bucket,
            Bytes key,
            List<DataType<?, ?, ?>> types) {
        var here = policy;
        var due =
                here.onlyExpiring()
                        ? Lifetimes.due(ReadContext.of(writing), bucket, key)
                        : OptionalLong.of(0);
        if (due.isEmpty() || types.stream().anyMatch(type -> type.reset().isEmpty())) {
            return Optional.empty();
        }
        var now = System.nanoTime();
        var rank =
                here.byFrequency()
                        ? -use.frequency(bucket, key, now)
                        : here.byUse()
                                ? use.idle(bucket, key, now)
                                : here == EvictionPolicy.VOLATILE_TTL
                                        ? -due.getAsLong()
                                        : random.nextInt();
        return Optional.of(new Candidate(bucket, key, rank));
    }

    /// A database with the probability that its number of keys gives it.
    private int database(Writing writing, SplittableRandom random) {
        var all = 0L;
        var chosen = 0;
        for (var index = 0; index < databases; index++) {
            var size = writing.bucket(Databases.bucket(index)).count();
            all += size;
            if (size > 0 && random.nextLong(all) < size) {
                chosen = index;
            }
        }
        return chosen;
    }

    /// @return how much memory is free at once
    private static long remove(Writing writing, Bytes bucket, Bytes key) {
        var free = 0L;
        for (var type : writing.types(bucket, key)) {
            free += reset(writing, new Key<>(bucket, key, type));
        }
        return free;
    }

    private static <S extends Crdt<S, O, E>, O, E> long reset(Writing writing, Key<S, O, E> key) {
        var before = writing.read(key).weight();
        var done =
                key.type()
                        .reset()
                        .filter(reset -> writing.update(key, reset) instanceof Prepared.Effect<E>)
                        .isPresent();
        var after = writing.read(key);
        return !done
                ? 0
                : after.equals(key.type().empty())
                        ? before + key.key().weight() + EACH
                        : Math.max(0, before - after.weight());
    }

    // --- what is left of evicted keys

    /// Removes what was done to keys while another replica evicted them. What has been made anew
    /// since may go as well, but no key that lives for ever where only those that expire are
    /// evicted.
    private void clean(Announcement announcement) {
        if (!announcement.channel().equals(Subscriptions.EVICTED)) {
            return;
        }
        var names = Names.read(announcement.text());
        if (names.size() < 2 || names.getFirst().equals(self)) {
            return;
        }
        var onlyExpiring =
                EvictionPolicy.of(names.get(1).text())
                        .filter(EvictionPolicy::onlyExpiring)
                        .isPresent();
        var rests = new ArrayList<Key<?, ?, ?>>();
        var view = replica.view();
        var context = ReadContext.of(view, replica::now);
        for (var i = 2; i + 1 < names.size(); i += 2) {
            var bucket = names.get(i);
            var key = names.get(i + 1);
            if (!onlyExpiring || Lifetimes.due(context, bucket, key).isPresent()) {
                for (var type : view.types(bucket, key)) {
                    rests.add(new Key<>(bucket, key, type));
                }
            }
        }
        if (!rests.isEmpty()) {
            replica.update(
                    view.clock(),
                    Instant.now().plus(PATIENCE),
                    writing -> {
                        rests.forEach(rest -> removeRest(writing, rest));
                        return new Intent.Outcome.Done(Answer.OK);
                    },
                    _ -> {});
            replica.flush();
        }
    }

    private static <S extends Crdt<S, O, E>, O, E> void removeRest(
            Writing writing, Key<S, O, E> key) {
        var isWhole = writing.read(key) instanceof StringValue string && string.isAssigned();
        if (!isWhole) {
            var _ = reset(writing, key);
        }
    }

    /// Names one behind the other, each behind its length.
    private static final class Names {

        private Names() {}

        static Bytes write(List<Bytes> names) {
            var length = names.stream().mapToInt(name -> 4 + name.length()).sum();
            var all = ByteBuffer.allocate(length);
            names.forEach(name -> all.putInt(name.length()).put(name.toArray()));
            return Bytes.owning(all.array());
        }

        /// Nothing where they make no sense: any client can say something in a channel.
        static List<Bytes> read(Bytes text) {
            var all = ByteBuffer.wrap(text.toArray());
            var names = new ArrayList<Bytes>();
            while (all.remaining() >= 4) {
                var length = all.getInt();
                if (length < 0 || length > all.remaining()) {
                    return List.of();
                }
                var name = new byte[length];
                all.get(name);
                names.add(Bytes.owning(name));
            }
            return names;
        }
    }
}
