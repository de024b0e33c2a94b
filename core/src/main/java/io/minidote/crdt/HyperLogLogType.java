package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.HyperLogLog.Effect;
import io.minidote.crdt.HyperLogLog.Operation;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.registers.Claims;
import io.minidote.crdt.registers.Ranks;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;

/// The operations and the codec of a [HyperLogLog].
final class HyperLogLogType extends DeclaredType<HyperLogLog, Operation, Effect> {

    private static final int ADD = 1;
    private static final int RESET = 2;

    HyperLogLogType() {
        super(
                "hyperloglog",
                0,
                HyperLogLog.EMPTY,
                Pieces.one(
                        Pieces.Verb.ADD,
                        log -> log.registers().claims().mapToObj(Bytes::of).toList(),
                        words ->
                                new Operation.Merge(
                                        Registers.of(
                                                words.stream().mapToInt(HyperLogLogType::claim)))),
                Extent.scalar(),
                "the approximate number of different elements, in little memory");
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                Syntax.elements("add", "counts elements, each once", Operation.Add::new),
                Syntax.plain("reset", "undoes every add it has seen", new Operation.Reset()));
    }

    @Override
    public int changedElements(Effect effect) {
        return effect instanceof Effect.Add it ? 1 + (int) (it.registers().weight() >> 7) : 1;
    }

    @Override
    public boolean removes(Effect effect) {
        return effect instanceof Effect.Reset;
    }

    @Override
    public int stateLevel(HyperLogLog state) {
        return state.adds().hasFolded() ? Capability.FOLDS.level() : 0;
    }

    @Override
    public void writeEffect(Effect effect, CausalWriter out) {
        switch (effect) {
            case Effect.Add(var registers, var begins) -> {
                out.writeByte(ADD);
                out.writeBoolean(begins);
                registers.write(out);
            }
            case Effect.Reset(var seen) -> {
                out.writeByte(RESET);
                OriginTotals.writeSeen(out, seen, Codes.Sum.WHOLE);
            }
        }
    }

    @Override
    public Effect readEffect(CausalReader in) {
        if (Codes.readKind(in, RESET) == RESET) {
            return new Effect.Reset(OriginTotals.readSeen(in, Codes.Sum.WHOLE));
        }
        var begins = in.readBoolean();
        return new Effect.Add(Registers.read(in), begins);
    }

    @Override
    public void writeState(HyperLogLog state, CausalWriter out) {
        state.adds().write(out, Codes.Sum.WHOLE);
        state.closed().write(out);
        state.open().write(out);
    }

    @Override
    public HyperLogLog readState(CausalReader in) {
        var adds = OriginTotals.read(in, Codes.Sum.WHOLE);
        var start = in.position();
        var closed = Registers.read(in);
        var state = HyperLogLog.of(adds, closed, Claims.read(in));
        if (!state.closed().equals(closed)) {
            throw in.malformed(start, "closed claims above the open ones", closed.toString());
        }
        return state;
    }

    @Override
    public void writeImage(HyperLogLog state, ImageWriter image) {
        state.adds().write(image.item(), Codes.Sum.WHOLE);
        state.registers().write(image.item());
        state.open().writeImage(image);
    }

    @Override
    public HyperLogLog readImage(ImageReader image) {
        return new HyperLogLog(
                OriginTotals.read(image.item(), Codes.Sum.WHOLE),
                Registers.read(image.item()),
                Claims.readImage(image));
    }

    /// Each use decodes all claims, so only about a hundred are kept as bytes.
    @Override
    public int longestKept(HyperLogLog state) {
        return state.open() == Claims.NONE && state.registers().weight() <= 512 ? 1_024 : 0;
    }

    private static int claim(Bytes word) {
        var claim = Pieces.natural(word);
        Pieces.require(claim <= Integer.MAX_VALUE && Ranks.isClaim((int) claim));
        return (int) claim;
    }
}
