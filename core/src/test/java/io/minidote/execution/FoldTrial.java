package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.membership.Folds;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.state.DedupWindow;
import io.minidote.state.Digest;
import io.minidote.state.Location;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One seeded history in which members are replaced all the time, and fold at random moments.
///
/// Each member has the product's working state, stability, codecs, merge and [FoldPass]. The trial
/// itself carries transactions and reports between them, and retires a member without any wait.
///
/// Each member also has a _twin_: a working state that never folds, prepares the same operations,
/// and gets the effects of the other twins. Both must show the same values after each step, and
/// members with equal clocks must have equal digests.
final class FoldTrial {

    /// The rules of folding, or one broken variant.
    enum Rules {
        SOUND,
        /// The mark follows the retirement at once.
        EARLY_MARK,
        /// Totals are folded when the mark arrives.
        UNSTABLE_MARK,
        /// A reset of a counter covers only the totals that it names.
        ONLY_NAMED_TOTALS,
        MERGES_WITHOUT_FOLD,
        DIGESTS_WITHOUT_FOLD,
        OLDER_STATES_ARE_MERGED
    }

    /// The situations that a history has reached.
    enum Reached {
        FOLD,
        EFFECT_OF_UNFOLDED_AT_FOLDED,
        EFFECT_OF_FOLDED_AT_UNFOLDED,
        COMMIT_ON_UNFOLDED_VIEW,
        MERGE_OF_FOLDED_AND_UNFOLDED,
        DIGESTS_OF_FOLDED_AND_UNFOLDED,
        RESTART_WITH_FOLD
    }

    static final class WrongValue extends AssertionError {
        private static final long serialVersionUID = 1;

        WrongValue(String message) {
            super(message);
        }
    }

    static final class DigestsDiffer extends AssertionError {
        private static final long serialVersionUID = 1;

        DigestsDiffer(String message) {
            super(message);
        }
    }

    private static final int STEPS = 80;
    private static final Surroundings SURROUNDINGS = new Surroundings(_ -> false);

    /// @param byFolded whether its issuer had a folded total
    private record Event(Tagged<Transaction> real, Tagged<Transaction> twin, boolean byFolded) {}

    private record Views(View real, View twin) {}

    private record Snapshot(VectorClock clock, List<Bytes> real, List<Bytes> twin) {}

    private final long seed;
    private final Rules rules;
    private final int[] reached;
    private final SplittableRandom random;
    private final Layout layout;
    private final List<FoldOperations> keys = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final List<Event> log = new ArrayList<>();
    private final List<Snapshot> files = new ArrayList<>();
    private long millis = 1_000_000;
    private int names;

    /// @param reached counts each of [Reached]
    FoldTrial(long seed, Rules rules, int[] reached) {
        this.seed = seed;
        this.rules = rules;
        this.reached = reached;
        random = new SplittableRandom(seed);
        layout = chance(15) ? Layout.TINY : Layout.VALUES;
        for (var i = chance(10) ? 2 : 1; i > 0; i--) {
            var type =
                    rules == Rules.ONLY_NAMED_TOTALS
                            ? ResettableCounter.TYPE
                            : pick(FoldOperations.TYPES);
            keys.add(new FoldOperations(random, "key " + i, type));
        }
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void count(Reached situation, boolean isReached) {
        reached[situation.ordinal()] += isReached ? 1 : 0;
    }

    void run() {
        var nothing = SavedCodec.chunks(SavedState.NOTHING);
        var founder = new Member(new Snapshot(VectorClock.EMPTY, nothing, nothing));
        members.add(founder);
        founder.issue(new Transaction.Founded(1));
        for (var i = random.nextInt(2, 4); i > 0; i--) {
            founder.admit();
        }
        var weights =
                IntStream.of(30, 3, 7, 7, 15, 4, 2).map(it -> random.nextInt(it, 3 * it)).toArray();
        for (var step = 0; step < STEPS; step++) {
            millis += 10;
            var member = pick(members);
            var other = pick(members.stream().filter(it -> !it.equals(member)).toList());
            act(draw(weights), member, other);
            if (chance(50)) {
                member.tidy();
            }
            member.check();
            member.compareDigests(other);
        }
        end();
    }

    private int draw(int[] weights) {
        var left = random.nextInt(IntStream.of(weights).sum());
        var index = 0;
        while (left >= weights[index]) {
            left -= weights[index++];
        }
        return index;
    }

    private void act(int kind, Member member, Member other) {
        switch (kind) {
            case 0 -> member.write();
            case 1 -> member.replace(other);
            case 2 -> {
                files.add(other.save());
                member.merge(chance(70) ? files.getLast() : pick(files));
            }
            case 3 -> member.visitAll();
            case 4 -> {
                member.pull(other, pick(List.of(1, 3, Integer.MAX_VALUE)));
                member.hear(other);
            }
            case 5 -> member.open = member.open == null ? member.views() : member.open;
            default -> {
                if (chance(50)) {
                    member.restart();
                } else {
                    member.keep(member.save());
                }
            }
        }
    }

    /// All members meet until no total of a retired replica may be left.
    private void end() {
        members.forEach(member -> member.open = null);
        for (var round = 0; round < 4; round++) {
            for (var member : members) {
                for (var other : members) {
                    member.pull(other, Integer.MAX_VALUE);
                    member.hear(other);
                }
            }
        }
        for (var member : members) {
            do {
                member.tidy();
            } while (!member.pass.isDone());
            member.check();
            member.compareDigests(members.getFirst());
            var all = TotalsFold.of(member.state.membership().retired().keySet(), member.clock);
            for (var key : keys) {
                var slot = member.state.slot(Location.of(key.key()));
                if (slot.foldTotals(all) != slot) {
                    throw new AssertionError(
                            "seed %d: %s has not folded".formatted(seed, member.id));
                }
            }
        }
    }

    private View load(List<Bytes> chunks, Layout in) {
        var reader = new SavedCodec.Reader(in);
        chunks.forEach(chunk -> value(reader.accept(chunk)));
        return reader.finish().view();
    }

    private <T> T value(Decoded<T> decoded) {
        if (decoded instanceof Decoded.Value<T>(var value)) {
            return value;
        }
        throw new AssertionError("seed %d: %s".formatted(seed, decoded));
    }

    private static WorkingState working(View view) {
        return new WorkingState(view, DedupWindow.USUAL, Release.ASSUMED);
    }

    private boolean hasFolded(View view) {
        return view.objects().get(Folds.KEY).exists()
                && keys.stream().anyMatch(key -> isFolded(key.key(), view));
    }

    /// The folded total is stored under the name of a replica that does not exist.
    private static <S extends Crdt<S, O, E>, O, E> boolean isFolded(Key<S, O, E> key, View view) {
        var state = new CausalWriter();
        key.type().writeState(view.objects().get(key), state);
        var name = new CausalWriter();
        name.writeReplica(TotalsFold.RETIRED);
        return HexFormat.of()
                .formatHex(state.toArray())
                .contains(HexFormat.of().formatHex(name.toArray()));
    }

    private static Effect<?, ?, ?> withoutFoldedName(Effect<?, ?, ?> effect) {
        if (!(effect.effect() instanceof ResettableCounter.Effect.Reset(var seen))) {
            return effect;
        }
        return new Effect<>(
                effect.offset(),
                new Key<>(effect.key().bucket(), effect.key().key(), ResettableCounter.TYPE),
                new ResettableCounter.Effect.Reset(
                        seen.stream()
                                .filter(it -> !it.origin().equals(TotalsFold.RETIRED))
                                .toList()));
    }

    private final class Member {
        final ReplicaId id = new ReplicaId(Character.toString('a' + random.nextInt(26)), ++names);
        final long ahead = random.nextInt(150);
        WorkingState twin;
        WorkingState state;
        FoldPass pass;
        Stability stability;
        VectorClock clock;
        HybridTime time = HybridTime.ZERO;
        Head head = Head.START;

        /// The views of its open interactive transaction.
        @Nullable Views open;

        /// Its disk: a snapshot, and the transactions since.
        Snapshot saved;

        final List<Event> since = new ArrayList<>();

        Member(Snapshot from) {
            saved = from;
            clock = from.clock();
            restart();
        }

        void restart() {
            var view = load(saved.real(), layout);
            count(Reached.RESTART_WITH_FOLD, hasFolded(view));
            time = time.max(view.time());
            open = null;
            state = working(view);
            twin = working(load(saved.twin(), Layout.VALUES));
            stability = new Stability(view.stable());
            pass = new FoldPass(state, pick(List.of(1, 4_096)));
            since.forEach(event -> state.apply(event.real()));
            since.forEach(event -> twin.apply(event.twin()));
        }

        void keep(Snapshot snapshot) {
            saved = snapshot;
            since.clear();
        }

        View view() {
            return state.view(clock, stability.stable(), time);
        }

        Views views() {
            return new Views(view(), twin.view(clock, stability.stable(), time));
        }

        Snapshot save() {
            var views = views();
            return new Snapshot(clock, chunks(views.real()), chunks(views.twin()));
        }

        private List<Bytes> chunks(View view) {
            return SavedCodec.chunks(new SavedState(0, view, new TreeMap<>(), time));
        }

        // --- transactions

        private Stamp nextStamp(VectorClock seen) {
            time = time.next().max(HybridTime.ofMillis(millis + ahead));
            var dot = new Dot(id, clock.get(id) + 1);
            return new Stamp(dot, dot, seen, time);
        }

        void write() {
            var changes = new ArrayList<Change<?, ?, ?>>();
            for (var i = chance(75) ? 1 : 3; i > 0; i--) {
                changes.add(pick(keys).next(millis));
            }
            var views = chance(60) ? open : null;
            open = views == null ? open : null;
            var stamp = nextStamp(views == null ? clock : views.real().clock());
            var effects = prepare(changes, state, views == null ? null : views.real(), stamp);
            var ofTwin = prepare(changes, twin, views == null ? null : views.twin(), stamp);
            if (!offsets(effects).equals(offsets(ofTwin))) {
                throw new WrongValue(
                        "seed %d: %s gives %s, and at the twin %s"
                                .formatted(seed, changes, effects, ofTwin));
            }
            var isFolded = hasFolded(views == null ? view() : views.real());
            count(Reached.COMMIT_ON_UNFOLDED_VIEW, views != null && !isFolded && hasFolded(view()));
            if (rules == Rules.ONLY_NAMED_TOTALS) {
                effects =
                        effects.stream()
                                .<Effect<?, ?, ?>>map(FoldTrial::withoutFoldedName)
                                .toList();
            }
            publish(
                    new Transaction.Changes(effects),
                    new Transaction.Changes(ofTwin),
                    stamp,
                    isFolded);
        }

        private static List<Integer> offsets(List<Effect<?, ?, ?>> effects) {
            return effects.stream().map(Effect::offset).toList();
        }

        private List<Effect<?, ?, ?>> prepare(
                List<Change<?, ?, ?>> changes, WorkingState on, @Nullable View view, Stamp stamp) {
            var builder = new TransactionBuilder(on, SURROUNDINGS, view, stamp, time, time);
            changes.forEach(change -> update(builder, change));
            return builder.end();
        }

        private static <S extends Crdt<S, O, E>, O, E> void update(
                TransactionBuilder builder, Change<S, O, E> change) {
            var _ = builder.update(change.key(), change.operation());
        }

        void issue(Transaction transaction) {
            publish(transaction, transaction, nextStamp(clock), false);
        }

        private void publish(Transaction real, Transaction ofTwin, Stamp stamp, boolean isFolded) {
            var dots = Effect.dots(real.effects());
            var tagged = new Tagged<>(stamp.dot(), dots, clock, stamp.seen(), time, real);
            var read = value(FrameCodec.read(FrameCodec.write(tagged, head), head));
            head = Head.of(tagged);
            log.add(new Event(read, tagged.with(ofTwin), isFolded));
            deliver(log.getLast());
        }

        private void deliver(Event event) {
            state.apply(event.real());
            twin.apply(event.twin());
            clock = clock.with(event.real().last());
            time = time.max(event.real().time());
            since.add(event);
        }

        void pull(Member from, int most) {
            var left = clock.covers(from.clock) ? 0 : most;
            for (var i = 0; i < log.size() && left > 0; i++) {
                var event = log.get(i);
                var first = event.real().first();
                if (from.clock.contains(first) && !clock.contains(first)) {
                    left--;
                    countArrival(event);
                    deliver(event);
                }
            }
        }

        private void countArrival(Event event) {
            var effects = event.real().payload().effects();
            var situation =
                    event.byFolded()
                            ? Reached.EFFECT_OF_FOLDED_AT_UNFOLDED
                            : Reached.EFFECT_OF_UNFOLDED_AT_FOLDED;
            if (reached[situation.ordinal()] == 0
                    && !state.folds().marks().isEmpty()
                    && effects.stream().anyMatch(it -> !it.key().equals(Folds.KEY))) {
                count(situation, event.byFolded() != hasFolded(view()));
            }
        }

        // --- members and stability

        void admit() {
            var member = new Member(save());
            issue(new Transaction.Joined(member.id, VectorClock.EMPTY));
            member.pull(this, 1);
            members.add(member);
        }

        void replace(Member gone) {
            pull(gone, Integer.MAX_VALUE);
            members.remove(gone);
            issue(new Transaction.Retired(gone.id, clock.get(gone.id)));
            if (rules == Rules.EARLY_MARK) {
                mark(gone.id);
            }
            admit();
        }

        private void mark(ReplicaId retired) {
            issue(state.folds().mark(retired, new Dot(id, clock.get(id) + 1)));
        }

        private Stability.Report report() {
            return new Stability.Report(clock, open == null ? clock : open.real().clock(), time);
        }

        void hear(Member other) {
            stability.report(other.id, other.report(), clock);
            stability.report(id, report(), clock);
            var before = stability.stable();
            var stable = stability.advance(clock, state.membership().members());
            if (!stable.equals(before) || other.equals(this)) {
                state.folds().due(state.membership(), stable).forEach(this::mark);
            }
        }

        void visitAll() {
            var order = new ArrayList<>(members);
            Collections.shuffle(order, random);
            for (var other : order) {
                if (chance(95)) {
                    other.pull(this, Integer.MAX_VALUE);
                    pull(other, Integer.MAX_VALUE);
                    hear(other);
                }
            }
        }

        private VectorClock foldsBy(VectorClock stable, VectorClock delivered) {
            return rules == Rules.UNSTABLE_MARK ? delivered : stable;
        }

        /// Drops metadata, folds, or does both.
        void tidy() {
            var stable = stability.stable();
            if (chance(70)) {
                state.stabilize(stable);
                twin.stabilize(stable);
            }
            var origins = state.folds().within(foldsBy(stable, clock));
            if (!origins.equals(pass.origins())) {
                var _ = pass.begin(origins);
            }
            for (var i = random.nextInt(12); i > 0 && !pass.isDone(); i--) {
                count(Reached.FOLD, pass.step(stable));
            }
        }

        // --- whole states

        void merge(Snapshot file) {
            if (clock.covers(file.clock()) && rules != Rules.OLDER_STATES_ARE_MERGED) {
                return;
            }
            var theirs = load(file.real(), layout);
            count(
                    Reached.MERGE_OF_FOLDED_AND_UNFOLDED,
                    !file.clock().covers(clock) && hasFolded(theirs) != hasFolded(view()));
            var mine = stability.stable();
            var folds =
                    switch (rules) {
                        case MERGES_WITHOUT_FOLD -> Folds.OfMerge.NONE;
                        case UNSTABLE_MARK ->
                                new Folds.OfMerge(
                                        state.folds().within(clock), mine, theirs.stable());
                        default -> state.folds().ofMerge(mine, theirs.stable());
                    };
            merge(state, theirs, folds);
            merge(twin, load(file.twin(), Layout.VALUES), Folds.OfMerge.NONE);
            clock = clock.join(theirs.clock());
            time = time.max(theirs.time());
            stability.merge(theirs.stable());
            pass = new FoldPass(state, pick(List.of(1, 4_096)));
            keep(save());
        }

        private void merge(WorkingState into, View theirs, Folds.OfMerge folds) {
            var merge = new StateMerge(into, theirs, null, () -> folds);
            merge.all(clock);
            var _ = merge.finish(MemoryLimit.NONE);
        }

        // --- checks

        void check() {
            keys.forEach(key -> check(key.key()));
        }

        private <S extends Crdt<S, O, E>, O, E> void check(Key<S, O, E> key) {
            var shown = state.get(key, time);
            var expected = twin.get(key, time);
            if (shown.exists() != expected.exists() || !shown.value().equals(expected.value())) {
                throw new WrongValue(
                        "seed %d: %s shows %s, and its twin %s:%n%s%n%s"
                                .formatted(
                                        seed,
                                        id,
                                        shown.value(),
                                        expected.value(),
                                        shown,
                                        expected));
            }
        }

        void compareDigests(Member other) {
            var isChecked = rules == Rules.SOUND || rules == Rules.DIGESTS_WITHOUT_FOLD;
            if (!isChecked || !clock.equals(other.clock)) {
                return;
            }
            var mine = view();
            var theirs = other.view();
            count(Reached.DIGESTS_OF_FOLDED_AND_UNFOLDED, hasFolded(mine) != hasFolded(theirs));
            // Comparisons of members take all events for stable.
            var stable = chance(70) ? mine.stable().join(theirs.stable()) : clock;
            if (!digest(mine, stable).equals(digest(theirs, stable))) {
                throw new DigestsDiffer(
                        "seed %d: stable %s:%n%s%n%s"
                                .formatted(seed, stable, states(mine), states(theirs)));
            }
        }

        private Object digest(View view, VectorClock stable) {
            if (rules == Rules.SOUND) {
                return Digest.of(view, stable);
            }
            var hasher = new Digest.Hasher(clock, stable, Folds.NONE, () -> {});
            return keys.stream()
                    .map(FoldOperations::key)
                    .map(it ->
                            hasher.hash(
                                    it.bucket(),
                                    it.key(),
                                    view.objects().slot(it.bucket(), it.key())))
                    .toList();
        }

        private List<?> states(View view) {
            return keys.stream().map(key -> view.objects().get(key.key())).toList();
        }
    }
}
