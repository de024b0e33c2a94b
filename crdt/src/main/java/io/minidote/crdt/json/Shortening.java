package io.minidote.crdt.json;

import io.minidote.base.FewElements;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The agreement of the replicas on one [KeyMapping] at a time in a document.
///
/// An insert with a long key _proposes_ a mapping. Of concurrent proposals the greatest dot wins.
/// When all are stable, no further rival can arrive, and the next insert at any replica _adopts_
/// the winner. So concurrent adoptions have the same mapping, and only the first one changes the
/// keys. Until an adoption is stable, the keys of effects and states that have seen none are
/// mapped, too.
///
/// @param proposals ordered by dot
public record Shortening(List<Proposal> proposals, @Nullable Adoption adoption) implements Weighed {

    public static final Shortening NONE = new Shortening(List.of(), null);

    /// Begins the bytes of a state with a shortening. No form of a [Content] has this number.
    private static final int FORM = 3;

    /// The part of an effect that proposes or adopts a mapping, after its changes.
    ///
    /// @param adopts the dot of the proposal; null for a new one
    public record Step(KeyMapping mapping, @Nullable Dot adopts) {

        void write(CausalWriter out) {
            mapping.write(out);
            out.writeBoolean(adopts != null);
            if (adopts != null) {
                out.writeDot(adopts);
            }
        }

        static Step read(CausalReader in) {
            return new Step(KeyMapping.read(in), in.readBoolean() ? in.readDot() : null);
        }
    }

    /// @param isVoid whether the root was assigned after it. A deleted document drops its stable
    ///   proposal, so a replica that gets a new document before the stability must drop it, too
    public record Proposal(Dot dot, KeyMapping mapping, boolean isStable, boolean isVoid)
            implements Weighed {

        private Proposal or(boolean stable, boolean voided) {
            return new Proposal(dot, mapping, isStable || stable, isVoid || voided);
        }

        @Override
        public long weight() {
            return Weighed.object(10) + dot.weight() + mapping.weight();
        }
    }

    /// @param dots of the concurrent effects that have adopted the proposal
    public record Adoption(Dot proposal, KeyMapping mapping, DotSet dots) {

        private boolean isOf(@Nullable Adoption other) {
            return other != null && other.proposal.equals(proposal);
        }

        private Adoption with(DotSet more) {
            return new Adoption(proposal, mapping, dots.with(more));
        }
    }

    public boolean isEmpty() {
        return proposals.isEmpty() && adoption == null;
    }

    /// The step for an effect that inserts elements; null if none is due.
    ///
    /// @param wanted null if the keys of the effect are short
    @Nullable Step next(@Nullable KeyMapping wanted) {
        if (isEmpty()) {
            return wanted == null ? null : new Step(wanted, null);
        }
        return adoption == null && isAgreed()
                ? new Step(proposals.getFirst().mapping, proposals.getFirst().dot)
                : null;
    }

    private boolean isAgreed() {
        return proposals.size() == 1 && proposals.getFirst().isStable;
    }

    /// An effect in the keys of this state.
    public JsonEffect map(JsonEffect effect, Stamp stamp) {
        if (adoption == null || adoption.dots.anyMatch(stamp::saw)) {
            return effect; // nearly always
        }
        var mapping = adoption.mapping;
        return new JsonEffect(
                effect.changes().stream().map(change -> mapping.map(change, stamp.dot())).toList());
    }

    /// The content of an earlier state in the keys of this one.
    public Content map(Content content, Shortening earlier, LongConsumer room) {
        return adoption == null || adoption.isOf(earlier.adoption)
                ? content
                : content.mapped(adoption.mapping, room);
    }

    public Shortening apply(JsonEffect effect, Stamp stamp) {
        var step = effect.shortening();
        if (step == null && proposals.isEmpty()) {
            return this; // nearly always
        }
        var rest = new ArrayList<>(proposals);
        if (FewElements.anyMatch(
                effect.changes(),
                change -> change instanceof JsonEffect.Assign && change.path().isEmpty())) {
            rest.replaceAll(each -> each.or(false, stamp.saw(each.dot)));
        }
        if (step == null) {
            return of(rest, adoption);
        }
        rest.removeIf(each -> Seen.by(stamp).has(each.dot));
        if (step.adopts == null) {
            rest.add(new Proposal(stamp.dot(), step.mapping, false, false));
            return of(rest, adoption);
        }
        // An adoption of another proposal was stable at the issuer, so it is needed no more.
        var next = new Adoption(step.adopts, step.mapping, stamp.dot());
        return of(rest, adoption != null && adoption.isOf(next) ? adoption.with(next.dots) : next);
    }

    public Shortening merge(VectorClock mine, Shortening other, VectorClock theirs) {
        var merged = new ArrayList<Proposal>();
        var others = new ArrayList<>(other.proposals);
        for (var own : proposals) {
            var same = others.stream().filter(each -> each.dot.equals(own.dot)).findAny();
            same.ifPresent(others::remove);
            if (same.isPresent() || !theirs.contains(own.dot)) {
                merged.add(same.map(each -> own.or(each.isStable, each.isVoid)).orElse(own));
            }
        }
        others.stream().filter(each -> !mine.contains(each.dot)).forEach(merged::add);
        if (adoption != null && other.adoption != null && adoption.isOf(other.adoption)) {
            return of(merged, adoption.with(other.adoption.dots));
        }
        var own = adoptionBeyond(theirs);
        return of(merged, own != null ? own : other.adoptionBeyond(mine));
    }

    private @Nullable Adoption adoptionBeyond(VectorClock clock) {
        return adoption == null || adoption.dots.anyMatch(clock::contains) ? null : adoption;
    }

    public Shortening stabilize(VectorClock stable) {
        if (isEmpty() || !awaited(DotSet.EMPTY).anyMatch(stable::contains)) {
            return this;
        }
        var marked = new ArrayList<>(proposals);
        marked.replaceAll(each -> each.or(stable.contains(each.dot), false));
        return of(marked, adoptionBeyond(stable));
    }

    /// Drops the stable proposals that have lost.
    private static Shortening of(List<Proposal> proposals, @Nullable Adoption adoption) {
        proposals.sort(Comparator.comparing(Proposal::dot));
        proposals.subList(0, Math.max(0, proposals.size() - 1)).removeIf(Proposal::isStable);
        return proposals.isEmpty() && adoption == null
                ? NONE
                : new Shortening(List.copyOf(proposals), adoption);
    }

    /// Drops the winner if its document is gone.
    public Shortening beside(Content content) {
        return isAgreed() && (proposals.getFirst().isVoid || !content.exists())
                ? of(new ArrayList<>(), adoption)
                : this;
    }

    /// Adds the dots whose stability changes it to those of the content.
    public DotSet awaited(DotSet others) {
        var awaited = adoption == null ? others : Seen.firsts(others, adoption.dots.firsts());
        for (var i = 0; i < proposals.size(); i++) {
            if (!proposals.get(i).isStable) {
                awaited = Seen.firsts(awaited, proposals.get(i).dot);
            }
        }
        return awaited;
    }

    /// An empty one has no bytes.
    public void write(CausalWriter out) {
        if (isEmpty()) {
            return;
        }
        out.writeByte(FORM);
        out.writeVarint(proposals.size());
        for (var each : proposals) {
            out.writeDot(each.dot);
            each.mapping.write(out);
            out.writeBoolean(each.isStable);
            out.writeBoolean(each.isVoid);
        }
        out.writeBoolean(adoption != null);
        if (adoption != null) {
            out.writeDot(adoption.proposal);
            adoption.mapping.write(out);
            out.writeDots(adoption.dots);
        }
    }

    public static Shortening read(CausalReader in) {
        if (!in.skip(FORM)) {
            return NONE;
        }
        var proposals =
                in.readAscending(
                        "proposals",
                        _ ->
                                new Proposal(
                                        in.readDot(),
                                        KeyMapping.read(in),
                                        in.readBoolean(),
                                        in.readBoolean()),
                        Proposal::dot);
        var adoption =
                in.readBoolean()
                        ? new Adoption(in.readDot(), KeyMapping.read(in), in.readDots())
                        : null;
        if (adoption == null ? proposals.isEmpty() : adoption.dots.isEmpty()) {
            throw in.malformed(in.position(), "a proposal or an adoption", "none");
        }
        return new Shortening(List.copyOf(proposals), adoption);
    }

    @Override
    public long weight() {
        if (isEmpty()) {
            return 0;
        }
        return Weighed.object(8)
                + Weighed.list(proposals)
                + (adoption == null
                        ? 0
                        : Weighed.object(12)
                                + adoption.proposal.weight()
                                + adoption.mapping.weight()
                                + adoption.dots.weight());
    }
}
