package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.dots.Codes;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// A type whose effects are its operations. One list of them gives the syntax and the codec.
abstract class SimpleType<S extends Crdt<S, O, O>, O> extends DeclaredType<S, O, O> {

    /// An operation with the bytes that follow its number.
    record Kind<O>(
            Syntax<O> syntax,
            Class<?> form,
            BiConsumer<O, CausalWriter> writer,
            Function<CausalReader, O> reader) {}

    private final List<Kind<O>> kinds;

    /// @param kinds effects contain their positions, from 1. Only the first kind adds content
    SimpleType(
            String name,
            S empty,
            Pieces<S, O> pieces,
            Extent<S> extent,
            String meaning,
            List<Kind<O>> kinds) {
        super(name, empty, pieces, extent, meaning);
        this.kinds = kinds;
    }

    static <O> Kind<O> plain(String name, String meaning, O operation) {
        return new Kind<>(
                Syntax.plain(name, meaning, operation),
                operation.getClass(),
                (_, _) -> {},
                _ -> operation);
    }

    @SuppressWarnings("unchecked") // the writer gets only operations of this form
    static <O, F extends O> Kind<O> elements(
            String name,
            String meaning,
            Function<List<Bytes>, F> of,
            Function<F, List<Bytes>> elements) {
        return new Kind<>(
                Syntax.elements(name, meaning, of::apply),
                of.apply(List.of(Bytes.EMPTY)).getClass(),
                (operation, out) -> Codes.writeElements(out, elements.apply((F) operation)),
                in -> of.apply(Codes.readElements(in)));
    }

    /// The operations of a register.
    @SuppressWarnings("unchecked") // the writer gets only operations of this form
    static <O, F extends O> List<Kind<O>> assignments(
            Function<Bytes, F> of, Function<F, Bytes> value, O reset) {
        return List.of(
                new Kind<O>(
                        Syntax.bytes(
                                "assign", "value", "replaces the values it has seen", of::apply),
                        of.apply(Bytes.EMPTY).getClass(),
                        (operation, out) -> out.writeBytes(value.apply((F) operation)),
                        in -> of.apply(in.readBytes())),
                plain("reset", "removes the values it has seen", reset));
    }

    @Override
    public final List<Syntax<O>> operations() {
        return kinds.stream().map(Kind::syntax).toList();
    }

    @Override
    public final boolean removes(O effect) {
        return effect.getClass() != kinds.getFirst().form;
    }

    @Override
    public void writeEffect(O effect, CausalWriter out) {
        var index = 0;
        while (kinds.get(index).form != effect.getClass()) {
            index++;
        }
        out.writeByte(index + 1);
        kinds.get(index).writer.accept(effect, out);
    }

    @Override
    public O readEffect(CausalReader in) {
        return kinds.get(Codes.readKind(in, kinds.size()) - 1).reader.apply(in);
    }
}
