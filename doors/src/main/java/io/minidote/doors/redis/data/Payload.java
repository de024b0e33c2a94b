package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.budget.Price;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.Seal;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import io.minidote.crdt.pieces.BulkState;
import io.minidote.crdt.pieces.CopyState;
import io.minidote.crdt.pieces.Description;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The content of a key as bytes for a client: a checksum, the version, and each object in its
/// usual encoding. Each object is created anew from its value, so equal values give equal bytes at
/// any replica.
public final class Payload {

    private static final byte VERSION = 1;

    /// Maximum weight for each byte of a payload. No real dump exceeds it. A forged one could: a
    /// few bytes may describe a string of zeros with a huge length.
    private static final long WEIGHT_OF_A_BYTE = 256;

    private static final long LEAST_WEIGHT = 64 << 10;

    /// The replica id in the dots of the new objects.
    private static final ReplicaId MAKER = new ReplicaId("dump", 0);

    private Payload() {}

    /// An object without its key.
    public record Item<S extends Crdt<S, O, E>, O, E>(DataType<S, O, E> type, S state) {

        /// The result of operations on an empty object, in one stable transaction; empty if one of
        /// them is refused.
        static <S extends Crdt<S, O, E>, O, E> Optional<Item<S, O, E>> of(
                DataType<S, O, E> type, List<O> operations) {
            var first = new Dot(MAKER, 1);
            var draft =
                    new Draft<>(
                            type.empty(),
                            type.empty(),
                            first.replica(),
                            offset ->
                                    new Stamp(
                                            first.plus(offset),
                                            first,
                                            VectorClock.EMPTY,
                                            HybridTime.ZERO));
            var offset = 0;
            for (var operation : operations) {
                if (draft.update(operation, offset++) instanceof Prepared.Refused<E>) {
                    return Optional.empty();
                }
            }
            var all = VectorClock.upTo(first.plus(offset));
            return Optional.of(new Item<>(type, draft.state().stabilize(all)));
        }

        /// A new object with the same value; empty if the type has no operations for that.
        public Optional<Item<S, O, E>> anew() {
            return Description.copy(type, state, Capability.PLAIN_LEVEL)
                    .flatMap(operations -> of(type, operations));
        }

        public Iterator<Piece> pieces() {
            return Description.of(type, state);
        }

        private void write(CausalWriter out) {
            out.writeVarint(number());
            type.writeState(state, out);
        }

        /// Writes the object that [#anew] gives; if there is none, this one, and returns false.
        private boolean writeValue(CausalWriter out) {
            out.writeVarint(number());
            if (CopyState.write(state, new Dot(MAKER, 1), out)) {
                return true;
            }
            var made = anew();
            type.writeState(made.orElse(this).state, out);
            return made.isPresent();
        }

        private int number() {
            return DataTypes.number(type);
        }
    }

    /// The payload of whole objects, with their metadata.
    ///
    /// @param items in the order of [DataTypes]
    public static Bytes write(List<Item<?, ?, ?>> items) {
        var out = begin(items);
        items.forEach(item -> item.write(out));
        return seal(out);
    }

    /// The payload of [new objects][Item#anew] with the same values.
    ///
    /// @param items existing objects in the order of [DataTypes]
    /// @param whole gets each item that no operations can create. It is written with its metadata
    public static Bytes writeValues(List<Item<?, ?, ?>> items, Consumer<Item<?, ?, ?>> whole) {
        var out = begin(items);
        for (var item : items) {
            if (!item.writeValue(out)) {
                whole.accept(item);
            }
        }
        return seal(out);
    }

    private static CausalWriter begin(List<Item<?, ?, ?>> items) {
        var out = new CausalWriter();
        out.writeInt(0); // replaced by the checksum
        out.writeByte(VERSION);
        out.writeVarint(items.size());
        return out;
    }

    private static Bytes seal(CausalWriter out) {
        var sealed = out.toArray();
        Seal.put(sealed);
        return Bytes.owning(sealed);
    }

    /// Whether the checksum is right and the version is known.
    public static boolean isWhole(Bytes payload) {
        return payload.length() > Seal.BYTES
                && payload.at(Seal.BYTES) == VERSION
                && Seal.fits(payload);
    }

    /// @param payload one that [#isWhole]
    public static Decoded<List<Item<?, ?, ?>>> read(Bytes payload) {
        return Decoded.of(reader(payload), Payload::readItems);
    }

    /// The same for a caller that needs only the values of the objects.
    static Decoded<List<Item<?, ?, ?>>> readValues(Bytes payload) {
        var in = reader(payload);
        var type =
                in.skip(1) && in.remaining() > 0
                        ? DataTypes.numbered(in.readByte()).orElse(null)
                        : null;
        Item<?, ?, ?> item = type != null && BulkState.takes(type) ? readInBulk(type, in) : null;
        return item != null && in.remaining() == 0
                ? new Decoded.Value<>(List.of(item))
                : read(payload);
    }

    private static <S extends Crdt<S, O, E>, O, E> @Nullable Item<S, O, E> readInBulk(
            DataType<S, O, E> type, CausalReader in) {
        return BulkState.read(type, in).map(state -> new Item<>(type, state)).orElse(null);
    }

    private static CausalReader reader(Bytes payload) {
        var in = new CausalReader(payload);
        in.returnTo(Seal.BYTES + 1);
        in.checkCounts(count -> Charges.report(Price.WRITE, count, 0));
        return in;
    }

    private static List<Item<?, ?, ?>> readItems(CausalReader in) {
        var start = in.position();
        var most = in.remaining() * WEIGHT_OF_A_BYTE + LEAST_WEIGHT;
        var items =
                in.<Item<?, ?, ?>, Integer>readAscending("types", Payload::readItem, Item::number);
        if (items.isEmpty()) {
            throw in.malformed(start, "at least one object", "none");
        }
        var weight = items.stream().mapToLong(item -> item.state().weight()).sum();
        if (weight > most) {
            throw in.malformed(
                    start, "objects of at most %d bytes".formatted(most), Long.toString(weight));
        }
        return items;
    }

    private static Item<?, ?, ?> readItem(CausalReader in) {
        var start = in.position();
        var number = (int) in.readVarint(Integer.MAX_VALUE, "a data type's number");
        var type = DataTypes.numbered(number).filter(found -> found != Expiry.TYPE);
        return readItem(
                type.orElseThrow(() ->
                        in.malformed(start, "the number of a type", Integer.toString(number))),
                in);
    }

    private static <S extends Crdt<S, O, E>, O, E> Item<S, O, E> readItem(
            DataType<S, O, E> type, CausalReader in) {
        var start = in.position();
        var state = type.readState(in);
        if (!state.exists()) {
            throw in.malformed(start, "a " + type.name() + " that is there", "none");
        }
        return new Item<>(type, state);
    }
}
