package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.Expiry.Kind;
import io.minidote.crdt.Expiry.Life;
import io.minidote.crdt.Expiry.Operation;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import java.util.List;
import java.util.Optional;

/// The operations and the codec of an [Expiry].
final class ExpiryType extends DeclaredType<Expiry, Operation, Operation> {

    private static final int EXPIRE_AT = 1;
    private static final int PERSIST = 2;
    private static final int RESET = 3;

    // These have times.
    private static final int GIVE = 4;
    private static final int GIVE_AS_BEFORE = 5;
    private static final int FREE = 6;
    private static final int FREE_AS_BEFORE = 7;
    private static final int LEAVE = 8;
    private static final int BEGIN = 9;

    /// Written in place of the number of lives, which is never 0 in the untimed form. It means that
    /// each life has a time.
    private static final int TIMED = 0;

    private static final int UNTIMED = 0;

    ExpiryType() {
        super(
                "expiry",
                Expiry.EMPTY,
                Pieces.word(
                        life -> Bytes.of(life.value()),
                        due -> new Operation.ExpireAt(Pieces.natural(due))),
                Extent.scalar(),
                "the expiry of the other objects at the key or, in a map, of the string in a field:"
                        + " of several concurrent ones the latest wins; none counts for a newer assignment");
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                Syntax.integer(
                        "expire_at",
                        "milliseconds",
                        0,
                        Expiry.LATEST,
                        "sets the time of expiry, since 1970; of concurrent ones the latest counts",
                        Operation.ExpireAt::new),
                Syntax.plain(
                        "persist",
                        "removes the expiry, also against concurrent ones",
                        new Operation.Persist()),
                Syntax.plain("reset", "removes the expiries it has seen", new Operation.Reset()));
    }

    @Override
    public boolean removes(Operation effect) {
        return effect instanceof Operation.Reset || effect instanceof Operation.Leave;
    }

    @Override
    public void writeEffect(Operation effect, CausalWriter out) {
        switch (effect) {
            case Operation.ExpireAt(var millis) -> {
                out.writeByte(EXPIRE_AT);
                out.writeVarint(millis);
            }
            case Operation.Persist() -> out.writeByte(PERSIST);
            case Operation.Reset() -> out.writeByte(RESET);
            case Operation.Give(var until, var since) -> {
                out.writeByte(since.isPresent() ? GIVE_AS_BEFORE : GIVE);
                out.writeVarint(until);
                since.ifPresent(out::writeTime);
            }
            case Operation.Free(var since) -> {
                out.writeByte(since.isPresent() ? FREE_AS_BEFORE : FREE);
                since.ifPresent(out::writeTime);
            }
            case Operation.Begin() -> out.writeByte(BEGIN);
            case Operation.Leave(var until) -> {
                out.writeByte(LEAVE);
                out.writeVarint(until);
            }
        }
    }

    @Override
    public Operation readEffect(CausalReader in) {
        return switch (Codes.readKind(in, BEGIN)) {
            case EXPIRE_AT -> new Operation.ExpireAt(in.readVarint(Expiry.LATEST, "a time"));
            case PERSIST -> new Operation.Persist();
            case RESET -> new Operation.Reset();
            case GIVE -> new Operation.Give(readEnd(in), Optional.empty());
            case GIVE_AS_BEFORE -> new Operation.Give(readEnd(in), Optional.of(in.readTime()));
            case FREE -> new Operation.Free(Optional.empty());
            case FREE_AS_BEFORE -> new Operation.Free(Optional.of(in.readTime()));
            case BEGIN -> new Operation.Begin();
            default -> new Operation.Leave(readEnd(in));
        };
    }

    private static long readEnd(CausalReader in) {
        return in.readVarint(Expiry.FOREVER, "how long it lives");
    }

    @Override
    public void writeState(Expiry state, CausalWriter out) {
        if (isUntimed(state)) {
            state.lives().write(out, (_, life) -> out.writeVarint(life.until()));
        } else {
            out.writeVarint(TIMED);
            state.lives().write(out, (_, life) -> write(life, out));
        }
    }

    /// Whether it has lives, and none of them has a time. Such a state has a shorter form.
    private static boolean isUntimed(Expiry state) {
        return !state.lives().isEmpty()
                && !state.lives().anyMatch(entry -> entry.value().isTimed());
    }

    private static void write(Life life, CausalWriter out) {
        out.writeByte(
                switch (life.kind()) {
                    case GIVEN -> !life.isTimed() ? UNTIMED : life.keeps() ? GIVE_AS_BEFORE : GIVE;
                    case FREE -> life.keeps() ? FREE_AS_BEFORE : FREE;
                    case BEGUN -> BEGIN;
                    case LEFT -> LEAVE;
                });
        if (life.kind() != Kind.FREE && life.kind() != Kind.BEGUN) {
            out.writeVarint(life.until());
        }
        if (life.isTimed()) {
            out.writeVarint(life.given());
        }
        if (life.keeps()) {
            out.writeVarint(life.since());
        }
    }

    @Override
    public Expiry readState(CausalReader in) {
        if (!in.skip(TIMED)) {
            return new Expiry(DotFun.read(in, _ -> Life.untimed(readEnd(in))));
        }
        var start = in.position();
        var state = new Expiry(DotFun.read(in, _ -> read(in)));
        if (isUntimed(state)) {
            throw in.malformed(start, "a life of which it is known when it was given", "none");
        }
        return state;
    }

    /// Whether an expiry is one given life, as nearly all are.
    static boolean isPlain(Expiry state) {
        return state.lives() instanceof DotFun.Entry<Life> only
                && only.value().kind() == Kind.GIVEN
                && !only.value().keeps();
    }

    /// A plain expiry is kept as its length, and its time moved on by that length: see
    /// [KeptExpiry].
    @Override
    public void writeKept(Expiry state, CausalWriter out) {
        if (isPlain(state)
                && state.lives()
                        instanceof DotFun.Entry<Life>(var replica, var counter, var life)) {
            KeptExpiry.write(replica, counter, life.until(), life.given(), out);
        } else {
            out.writeVarint(0); // no counter
            writeState(state, out);
        }
    }

    @Override
    public Expiry readKept(CausalReader in) {
        var counter = in.readVarint();
        if (counter == 0) {
            return readState(in);
        }
        var length = in.readSigned();
        var replica = in.readReplica();
        var given = in.readLong() - (length << KeptExpiry.COUNT_BITS);
        return new Expiry(
                new DotFun.Entry<>(
                        replica,
                        counter,
                        new Life(
                                Kind.GIVEN,
                                new HybridTime(given).millis() + length,
                                given,
                                given)));
    }

    private static Life read(CausalReader in) {
        var start = in.position();
        var form = in.readByte();
        return switch (form) {
            case UNTIMED -> Life.untimed(readEnd(in));
            case GIVE, GIVE_AS_BEFORE -> read(in, Kind.GIVEN, readEnd(in), form == GIVE_AS_BEFORE);
            case FREE, FREE_AS_BEFORE ->
                    read(in, Kind.FREE, Expiry.FOREVER, form == FREE_AS_BEFORE);
            case BEGIN -> read(in, Kind.BEGUN, Expiry.FOREVER, false);
            case LEAVE -> read(in, Kind.LEFT, readEnd(in), false);
            default -> throw in.malformed(start, "a kind of life", Integer.toString(form));
        };
    }

    private static Life read(CausalReader in, Kind kind, long until, boolean keeps) {
        var given = in.readVarint(Life.UNTIMED - 1, "when it was given");
        var since = keeps ? in.readVarint(given - 1, "an earlier time") : given;
        return new Life(kind, until, given, since);
    }

    @Override
    public int effectLevel(Operation effect) {
        return effect instanceof Operation.Begin ? Capability.WHOLE_VALUES.level() : 0;
    }

    @Override
    public int stateLevel(Expiry state) {
        return state.lives().anyMatch(entry -> entry.value().kind() == Kind.BEGUN)
                ? Capability.WHOLE_VALUES.level()
                : 0;
    }
}
