package io.minidote.api;

/// An object during one step of a transaction. A read shows the updates before it.
interface OpenObject<S, O> {

    S read();

    /// @throws NotDone.Refused if the type or a limit refuses the operation
    void update(O operation);
}
