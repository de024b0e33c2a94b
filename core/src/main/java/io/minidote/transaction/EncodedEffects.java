package io.minidote.transaction;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Supplier;

/// Effects that are decoded when they are first read. A replica rarely reads those of its own
/// transactions again, so it writes them to the frame without making objects of them.
public final class EncodedEffects extends AbstractList<Effect<?, ?, ?>> {

    private final int size;
    private final Supplier<List<Effect<?, ?, ?>>> decode;
    private List<Effect<?, ?, ?>> decoded = List.of();

    public EncodedEffects(int size, Supplier<List<Effect<?, ?, ?>>> decode) {
        this.size = size;
        this.decode = decode;
    }

    @Override
    public Effect<?, ?, ?> get(int index) {
        if (decoded.isEmpty()) {
            decoded = decode.get();
        }
        return decoded.get(index);
    }

    @Override
    public int size() {
        return size;
    }
}
