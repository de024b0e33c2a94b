package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.MultiValueRegister;
import java.util.List;

/// A `register_mv`: of several assignments at the same time, all show.
public final class MultiRegister {

    private final ObjectPlace<MultiValueRegister, MultiValueRegister.Operation> place;

    MultiRegister(ObjectPlace<MultiValueRegister, MultiValueRegister.Operation> place) {
        this.place = place;
    }

    public void assign(String value) {
        place.update(new MultiValueRegister.Operation.Assign(NullCheck.bytes(value, "value")));
    }

    public void reset() {
        place.update(new MultiValueRegister.Operation.Reset());
    }

    /// Sorted, each once.
    public List<Bytes> values() {
        return place.read().value();
    }
}
