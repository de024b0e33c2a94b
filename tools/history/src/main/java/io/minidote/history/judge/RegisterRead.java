package io.minidote.history.judge;

import java.util.List;

/// A read of a register that the same transaction had not written before.
///
/// @param writers the writer of each value, or [Chains#NONE]
record RegisterRead(int transaction, Register register, List<String> values, int[] writers) {

    RegisterRead(int transaction, Register register, List<String> values) {
        this(transaction, register, values, values.stream().mapToInt(register::writer).toArray());
    }
}
