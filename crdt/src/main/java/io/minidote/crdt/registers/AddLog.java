package io.minidote.crdt.registers;

import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Adds with their claims and stamps, in the order of their arrival. An immutable value.
///
/// Adds are kept as numbers in pages. As objects, they would live just long enough to be copied by
/// several collections. An add with many claims, such as a merge, has a page of its own that refers
/// to them.
final class AddLog implements Weighed {

    static final AddLog EMPTY = new AddLog(List.of(), new long[0], null, null);

    /// An add copies the latest page, unless that has this many numbers.
    private static final int FULL = 64;

    private static final int[] NO_CLAIMS = {};

    // The numbers of an add. A counter for each replica of the page follows, and then the claims.
    private static final int LENGTH = 0;
    private static final int ORIGIN = 1;
    private static final int COUNTER = 2;
    private static final int FIRST = 3;
    private static final int SEEN = 4;

    /// The replicas of all stamps in the page.
    private final List<ReplicaId> replicas;

    private final long[] page;

    /// The claims of the page's only add, if they are not among its numbers.
    private final @Nullable AddedClaims many;

    private final @Nullable AddLog before;
    private final long weight;

    private AddLog(
            List<ReplicaId> replicas,
            long[] page,
            @Nullable AddedClaims many,
            @Nullable AddLog before) {
        this.replicas = replicas;
        this.page = page;
        this.many = many;
        this.before = before;
        var own = Weighed.object(24) + Weighed.array(8L * page.length);
        weight = before == null ? 0 : before.weight + own + (many == null ? 0 : many.weight());
    }

    AddLog with(AddedClaims added, Stamp stamp) {
        return added.size() < FULL
                ? with(added.toArray(), null, stamp)
                : withoutReplaced(added, stamp).with(NO_CLAIMS, added, stamp);
    }

    /// If the latest add has many claims, it loses those that the new add replaces. So repeated
    /// merges of similar registers take little more memory than one.
    private AddLog withoutReplaced(AddedClaims added, Stamp stamp) {
        if (many == null || before == null || !stamp.saw(dot(0, COUNTER))) {
            return this;
        }
        var left = many.above(added);
        return left.size() == 0 ? before : new AddLog(replicas, page, left, before);
    }

    private AddLog with(int[] claims, @Nullable AddedClaims apart, Stamp stamp) {
        var fits = fits(stamp);
        var named = fits ? replicas : stamp.seen().with(stamp.dot()).replicas();
        var at = fits && page.length < FULL && many == null && apart == null ? page.length : 0;
        var length = SEEN + named.size() + claims.length;
        var more = at == 0 ? new long[length] : Arrays.copyOf(page, at + length);
        more[at + LENGTH] = length;
        more[at + ORIGIN] = named.indexOf(stamp.dot().replica());
        more[at + COUNTER] = stamp.dot().counter();
        more[at + FIRST] = stamp.first().counter();
        var next = at + SEEN;
        for (var i = 0; i < named.size(); i++) {
            more[next++] = stamp.seen().get(named.get(i));
        }
        for (var claim : claims) {
            more[next++] = claim;
        }
        return new AddLog(named, more, apart, at == 0 ? this : before);
    }

    /// Whether the latest page has all replicas of a stamp.
    private boolean fits(Stamp stamp) {
        var common = 0;
        for (var i = 0; i < replicas.size(); i++) {
            common += Long.signum(stamp.seen().get(replicas.get(i)));
        }
        return common == stamp.seen().size() && replicas.contains(stamp.dot().replica());
    }

    /// The logs that end with each page, the earliest first.
    private ArrayDeque<AddLog> pages() {
        var pages = new ArrayDeque<AddLog>();
        for (var log = this; log.before != null; log = log.before) {
            pages.addFirst(log);
        }
        return pages;
    }

    private int after(int add) {
        return add + (int) page[add + LENGTH];
    }

    private Dot dot(int add, int counter) {
        return new Dot(replicas.get((int) page[add + ORIGIN]), page[add + counter]);
    }

    /// Passes the claims and the stamp of each add to `action`. The stamps have no time.
    void forEach(BiConsumer<int[], Stamp> action) {
        for (var log : pages()) {
            for (var add = 0; add < log.page.length; add = log.after(add)) {
                action.accept(log.claims(add), log.stamp(add));
            }
        }
    }

    private int[] claims(int add) {
        if (many != null) {
            return many.toArray();
        }
        var claims = new int[after(add) - (add + SEEN + replicas.size())];
        Arrays.setAll(claims, i -> (int) page[after(add) - claims.length + i]);
        return claims;
    }

    private Stamp stamp(int add) {
        var seen = VectorClock.EMPTY;
        for (var i = 0; i < replicas.size(); i++) {
            var counter = page[add + SEEN + i];
            seen = counter == 0 ? seen : seen.with(replicas.get(i), counter);
        }
        return new Stamp(dot(add, COUNTER), dot(add, FIRST), seen, HybridTime.ZERO);
    }

    /// The log without the adds whose dots `gone` accepts; this one if there are none.
    AddLog without(Predicate<Dot> gone) {
        var left = EMPTY;
        for (var log : pages()) {
            var rest = log.pageWithout(gone);
            if (rest.length == log.page.length && left == log.before) {
                left = log;
            } else if (rest.length > 0) {
                left = new AddLog(log.replicas, rest, log.many, left);
            }
        }
        return left;
    }

    private long[] pageWithout(Predicate<Dot> gone) {
        var rest = EMPTY.page; // most pages leave as a whole
        var length = 0;
        for (var add = 0; add < page.length; add = after(add)) {
            if (!gone.test(dot(add, COUNTER))) {
                rest = length == 0 ? new long[page.length - add] : rest;
                System.arraycopy(page, add, rest, length, after(add) - add);
                length += after(add) - add;
            }
        }
        if (length == page.length) {
            return page;
        }
        return length == rest.length ? rest : Arrays.copyOf(rest, length);
    }

    @Override
    public long weight() {
        return weight;
    }

    void writeImage(ImageWriter image) {
        forEach((claims, stamp) -> {
            var out = image.item();
            out.writeBoolean(true);
            out.writeVarint(claims.length);
            Arrays.stream(claims).forEach(out::writeVarint);
            out.writeDot(stamp.dot());
            out.writeVarint(stamp.first().counter());
            out.writeClock(stamp.seen());
        });
        image.item().writeBoolean(false);
    }

    /// @param compact takes claims in any order
    static AddLog readImage(ImageReader image, Function<int[], AddedClaims> compact) {
        var log = EMPTY;
        while (image.item().readBoolean()) {
            var in = image.rest();
            var claims = new int[in.readCount("claims")];
            Arrays.setAll(claims, _ -> (int) in.readVarint(Integer.MAX_VALUE, "a claim"));
            in.require(Arrays.stream(claims).allMatch(Ranks::isClaim), Ranks.A_CLAIM);
            var dot = in.readDot();
            log =
                    log.with(
                            compact.apply(claims),
                            new Stamp(
                                    dot,
                                    new Dot(dot.replica(), in.readCounter()),
                                    in.readClock(),
                                    HybridTime.ZERO));
        }
        return log;
    }
}
