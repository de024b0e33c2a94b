package io.minidote.crdt;

import static io.minidote.crdt.Syntax.malformed;
import static io.minidote.crdt.Syntax.parsed;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.FewElements;
import io.minidote.base.Iterators;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ScoredSet.Added;
import io.minidote.crdt.ScoredSet.AddedIf;
import io.minidote.crdt.ScoredSet.Condition;
import io.minidote.crdt.ScoredSet.Conditional;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.ScoredSet.Score;
import io.minidote.crdt.ScoredSet.Seen;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.BulkEntries;
import io.minidote.crdt.entries.BulkForm;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.entries.EntryImage;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.EntryReader;
import io.minidote.crdt.entries.RankEntries;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// The operations and the codec of a [ScoredSet].
final class ScoredSetType extends DeclaredType<ScoredSet, Operation, Effect> {

    /// A condition is encoded as its index in this list.
    private static final List<Condition> CONDITIONS =
            List.of(Condition.IF_GREATER, Condition.IF_LESS, Condition.IF_ABSENT);

    private static final int ADD = 1;
    private static final int INCREASE = 2;
    private static final int REMOVE = 3;
    private static final int RESET = 4;
    private static final int ADD_IF = 5;
    private static final int RETAIN = 6;
    private static final int ADD_BULK = 7;
    private static final int REPLACE = 8;
    private static final int REPLACE_IF = 9;

    /// Prefix of a score that was given under a condition; the number of the condition is added to
    /// it. These bits are a NaN, and no score is a NaN.
    private static final long CONDITIONAL = 0x7FF8_0000_0000_0001L;

    ScoredSetType() {
        super(
                "sorted_set",
                ScoredSet.EMPTY,
                new Pieces<>(ScoredSetType::pieces, ScoredSetType::operations),
                Extent.packed(ScoredSet::size, 2 * Extent.ELEMENT),
                "members in the order of their scores, in which an add wins over a concurrent remove"
                        + " and increases add to every score that has not seen them");
    }

    /// Each word is a score followed by its member.
    private static void pieces(ScoredSet set, Pieces.Sink sink) {
        if (sink.takesAllVerbs() && sink.offer(ScoreEditor.Bulk.copy(set))) {
            return;
        }
        sink.addAll(
                Iterators.map(
                        set.ranking().iterator(),
                        scored -> {
                            var word = ByteBuffer.allocate(Double.BYTES + scored.member().length());
                            return Bytes.owning(
                                    word.putDouble(scored.score())
                                            .put(scored.member().asBuffer())
                                            .array());
                        }));
    }

    private static List<Operation> operations(
            Pieces.Verb verb, List<Bytes> words, Pieces.Target target) {
        var isJoined = verb == Pieces.Verb.ADD;
        Pieces.require(isJoined || verb == Pieces.Verb.SCORES);
        var members = new ArrayList<ScoredSet.Scored>(words.size());
        for (var each = Pieces.some(words).iterator(); each.hasNext(); ) {
            var word = each.next();
            var score = (isJoined ? word : each.next()).asBuffer().getDouble(0);
            members.add(
                    new ScoredSet.Scored(
                            score, isJoined ? word.slice(Double.BYTES, word.length()) : word));
        }
        return List.of(Operation.Add.of(members));
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                new Syntax<>(
                        "add",
                        "score member …",
                        "sets the scores of members, replacing those it has seen",
                        words -> parseScores("add", words, Operation.Add::new)),
                conditional(
                        "raise",
                        "sets greater scores, and those of new members; of concurrent ones the"
                                + " greatest counts",
                        Condition.IF_GREATER),
                conditional(
                        "lower",
                        "sets lesser scores, and those of new members; of concurrent ones the"
                                + " least counts",
                        Condition.IF_LESS),
                conditional(
                        "add_new",
                        "sets the scores of members that are not in the set; every concurrent score"
                                + " of another kind wins",
                        Condition.IF_ABSENT),
                Syntax.of(
                        "increase",
                        "score member",
                        "a score and a member",
                        "adds to a member's score; a new member starts at 0",
                        ScoredSetType::parseIncrease),
                Syntax.elements(
                        "remove",
                        "removes members, except for adds and increases it has not seen",
                        Operation.Remove::new),
                Syntax.plain(
                        "reset",
                        "removes all members, except for adds and increases it has not seen",
                        new Operation.Reset()));
    }

    private static Syntax<Operation> conditional(String name, String meaning, Condition condition) {
        return new Syntax<>(
                name,
                "score member …",
                meaning,
                words ->
                        parseScores(name, words, scores -> new Operation.AddIf(condition, scores)));
    }

    private static Syntax.Parsed<Operation> parseScores(
            String name, List<Bytes> words, Function<Map<Bytes, Score>, Operation> operation) {
        if (words.isEmpty() || words.size() % 2 == 1) {
            return malformed(
                    "%s takes a score and a member, or several of those, not %d arguments",
                    name, words.size());
        }
        var scores = new TreeMap<Bytes, Score>();
        for (var i = 0; i < words.size(); i += 2) {
            var number = words.get(i).number();
            if (number.isEmpty()) {
                return notANumber(words.get(i));
            }
            scores.put(words.get(i + 1), new Score(number.getAsDouble()));
        }
        return parsed(operation.apply(scores));
    }

    private static Syntax.Parsed<Operation> parseIncrease(List<Bytes> words) {

        var number = words.getFirst().number();
        return number.isEmpty()
                ? notANumber(words.getFirst())
                : parsed(new Operation.Increase(words.getLast(), number.getAsDouble()));
    }

    private static Syntax.Parsed<Operation> notANumber(Bytes word) {
        return malformed("a score is a number such as 1, -2.5, 1e3 or inf, not '%s'", word);
    }

    @Override
    public int changedElements(Effect effect) {
        return switch (effect) {
            case Effect.Add it -> it.members().size();
            case Effect.AddIf it -> it.members().size();
            case Effect.Remove it -> it.members().size();
            case Effect.Reset it -> 1 + it.increased().size();
            case Effect.Retain it -> it.members().size() + it.increased().size();
            case Effect.Increase _ -> 1;
        };
    }

    @Override
    public boolean removes(Effect effect) {
        return effect instanceof Effect.Remove
                || effect instanceof Effect.Reset
                || effect instanceof Effect.Retain;
    }

    @Override
    public int effectLevel(Effect effect) {
        return undoes(effect) ? Capability.UNDOING_ASSIGNMENTS.level() : 0;
    }

    @Override
    public void writeEffect(Effect effect, CausalWriter out) {
        switch (effect) {
            case Effect.Add(BulkList<Added> members) -> {
                out.writeByte(ADD_BULK);
                members.bulk().write(out);
            }
            case Effect.Add(var members) -> {
                out.writeByte(undoes(effect) ? REPLACE : ADD);
                out.writeVarint(members.size());
                for (var each : members) {
                    out.writeBytes(each.member());
                    writeScore(out, each.score());
                    OriginTotals.writeSeen(out, each.seen(), Codes.Sum.EXACT);
                }
            }
            case Effect.Increase(var member, var by, var begins) -> {
                out.writeByte(INCREASE);
                out.writeBytes(member);
                out.writeBoolean(begins);
                writeScore(out, new Score(by));
            }
            case Effect.Remove(var members) -> {
                out.writeByte(REMOVE);
                writeSeen(out, members);
            }
            case Effect.Reset(var increased) -> {
                out.writeByte(RESET);
                writeSeen(out, increased);
            }
            case Effect.Retain(var members, var increased) -> {
                out.writeByte(RETAIN);
                out.writeVarint(members.size());
                members.forEach(out::writeBytes);
                writeSeen(out, increased);
            }
            case Effect.AddIf(var condition, var members) -> {
                out.writeByte(undoes(effect) ? REPLACE_IF : ADD_IF);
                out.writeVarint(CONDITIONS.indexOf(condition));
                out.writeVarint(members.size());
                for (var each : members) {
                    out.writeBytes(each.member());
                    writeScore(out, each.score());
                    OriginTotals.writeBases(out, each.seen(), Codes.Sum.EXACT);
                }
            }
        }
    }

    @Override
    public Effect readEffect(CausalReader in) {
        var start = in.position();
        var kind = Codes.readKind(in, REPLACE_IF);
        if (kind < REPLACE) {
            return readEffect(kind, in);
        }
        var effect = ScoreEditor.undoing(readEffect(kind == REPLACE ? ADD : ADD_IF, in));
        if (!undoes(effect)) {
            throw in.malformed(start, "an add that has seen increases", "none");
        }
        return effect;
    }

    /// Whether it is an add that undoes the increases it has seen.
    private static boolean undoes(Effect effect) {
        return switch (effect) {
            case Effect.Add(BulkList<Added> _) -> false;
            case Effect.Add(var members) -> FewElements.anyMatch(members, Added::undoes);
            case Effect.AddIf(_, var members) -> FewElements.anyMatch(members, AddedIf::undoes);
            default -> false;
        };
    }

    private static Effect readEffect(int kind, CausalReader in) {
        return switch (kind) {
            case ADD_BULK -> ScoreEditor.Bulk.effect(BulkEntries.read(BulkForm.SCORES, in));
            case ADD ->
                    new Effect.Add(
                            in.readAscending("members", ScoredSetType::readAdded, Added::member));
            case INCREASE -> {
                var member = in.readBytes();
                var begins = in.readBoolean();
                var start = in.position();
                var by = readScore(in).number();
                if (Double.isInfinite(by)) {
                    throw in.malformed(start, "a finite number", Double.toString(by));
                }
                yield new Effect.Increase(member, by, begins);
            }
            case REMOVE ->
                    new Effect.Remove(
                            in.readAscending("members", ScoredSetType::readSeen, Seen::member));
            case RESET -> new Effect.Reset(readIncreased(in));
            case RETAIN ->
                    new Effect.Retain(
                            in.readAscending("members", CausalReader::readBytes),
                            readIncreased(in));
            default -> {
                var condition = (int) in.readVarint(CONDITIONS.size() - 1, "a condition");
                var members =
                        in.readAscending("members", ScoredSetType::readAddedIf, AddedIf::member);
                yield new Effect.AddIf(CONDITIONS.get(condition), members);
            }
        };
    }

    private static Added readAdded(CausalReader in) {
        return new Added(in.readBytes(), readScore(in), OriginTotals.readSeen(in, Codes.Sum.EXACT));
    }

    private static AddedIf readAddedIf(CausalReader in) {
        return new AddedIf(
                in.readBytes(), readScore(in), OriginTotals.readBases(in, Codes.Sum.EXACT));
    }

    private static void writeScore(CausalWriter out, Score score) {
        out.writeLong(Double.doubleToLongBits(score.number()));
    }

    static void writeGiven(CausalWriter out, Given given) {
        switch (given) {
            case Score score -> writeScore(out, score);
            case Conditional(var condition, var score) -> {
                out.writeLong(CONDITIONAL + CONDITIONS.indexOf(condition));
                writeScore(out, score);
            }
        }
    }

    private static boolean isCondition(long bits) {
        return bits >= CONDITIONAL && bits < CONDITIONAL + CONDITIONS.size();
    }

    static Given readGiven(CausalReader in) {
        var start = in.position();
        var bits = in.readLong();
        return isCondition(bits)
                ? new Conditional(CONDITIONS.get((int) (bits - CONDITIONAL)), readScore(in))
                : score(in, start, bits);
    }

    private static Score readScore(CausalReader in) {
        return score(in, in.position(), in.readLong());
    }

    private static Score score(CausalReader in, int start, long bits) {
        var number = Double.longBitsToDouble(bits);
        if (Double.isNaN(number) || bits == Double.doubleToLongBits(-0.0)) {
            throw in.malformed(start, "a score", Long.toHexString(bits));
        }
        return new Score(number);
    }

    private static void writeSeen(CausalWriter out, List<Seen> members) {
        out.writeVarint(members.size());
        for (var each : members) {
            out.writeBytes(each.member());
            OriginTotals.writeSeen(out, each.increases(), Codes.Sum.EXACT);
        }
    }

    private static Seen readSeen(CausalReader in) {
        return new Seen(in.readBytes(), OriginTotals.readSeen(in, Codes.Sum.EXACT));
    }

    private static List<Seen> readIncreased(CausalReader in) {
        return in.readLazily("members", ScoredSetType::readSeen, Seen::member, _ -> {});
    }

    @Override
    public int longestKept(ScoredSet state) {
        return state.members().isSmall() && state.ranks().isSmall() ? Integer.MAX_VALUE : 0;
    }

    @Override
    public void writeKept(ScoredSet state, CausalWriter out) {
        state.members().writeKept(out);
        state.ranks().write(out);
    }

    @Override
    public ScoredSet readKept(CausalReader in) {
        return new ScoredSet(
                EntryMap.readKept(MemberScore.FORM, in), ByteTree.read(in, ByteTree.EMPTY));
    }

    @Override
    public void writeState(ScoredSet state, CausalWriter out) {
        state.members().writer().write(out);
    }

    @Override
    public boolean writeStable(
            ScoredSet state,
            VectorClock stable,
            Set<ReplicaId> origins,
            VectorClock known,
            TotalsFold fold,
            CausalWriter out) {
        return state.members()
                .writer()
                .write(
                        score -> fold.isEmpty() ? score : score.foldTotals(fold),
                        score -> MemberScore.of(ScoreEditor.stabilize(score.adjusted(), stable)),
                        out);
    }

    @Override
    public void writeImage(ScoredSet state, ImageWriter image) {
        var set = state.members().hidden().isEmpty() ? state : ScoreEditor.revealNeighbours(state);
        EntryImage.write(set.members(), image);
        image.tree(set.ranks());
    }

    @Override
    public ScoredSet readImage(ImageReader image) {
        var members = EntryImage.read(ScoredSet.EMPTY.members(), image);
        var ranks = image.tree(ByteTree.EMPTY);
        image.require(ranks.size() <= members.size(), "a member for each rank");
        return members.size() == 0 ? ScoredSet.EMPTY : new ScoredSet(members, ranks);
    }

    @Override
    public ScoredSet readState(CausalReader in) {
        var reader = new EntryReader<>(MemberScore.FORM, "members", in);
        var ranks = new RankEntries.Loader(reader.count());
        var members =
                reader.read(
                        ScoredSet.EMPTY.members(),
                        (member, score) ->
                                ranks.add(member, score.exists(), Ranking.order(score.shown())));
        return members.size() == 0 ? ScoredSet.EMPTY : new ScoredSet(members, ranks.build());
    }
}
