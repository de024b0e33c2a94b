package io.minidote.spring.values;

import io.minidote.base.Bytes;
import java.util.Optional;

/// Renews the proof of a stored value by a *seal*: a signature that is stored beside it.
///
/// A value that was written again instead would win over a concurrent change of it. A sealer reads
/// nothing from the node, and runs no code of the program.
public interface Sealer {

    Sealer NONE = (_, _, _, _) -> Optional.empty();

    /// Whether a value that stays at its place may need a seal.
    default boolean isRetiringKeys() {
        return false;
    }

    /// A seal for a value that moves to another place, or whose key is being retired.
    ///
    /// @param seal the present one; empty bytes for none
    /// @return empty if the value needs no new seal, or is not valid at `from`
    Optional<Bytes> renew(Bytes value, Bytes seal, Bytes from, Bytes to);
}
