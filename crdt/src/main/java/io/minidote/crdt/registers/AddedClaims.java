package io.minidote.crdt.registers;

import io.minidote.base.Weighed;

/// The claims of one add, in the compact form that its effect has. An immutable value.
public interface AddedClaims extends Weighed {

    int size();

    /// In ascending order. The array must not be changed.
    int[] toArray();

    /// Only the claims that are higher than the claim of `others` for the same register.
    AddedClaims above(AddedClaims others);
}
