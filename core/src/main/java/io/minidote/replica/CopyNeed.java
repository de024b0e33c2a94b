package io.minidote.replica;

/// The cases in which the [CopyRule] applies to an intent, ascending.
public enum CopyNeed {
    NEVER,

    /// For reads.
    IF_CHANGED,

    /// The default: also without a change. A repeated `DEL` finds nothing to delete, but its reply
    /// confirms the first attempt.
    ALWAYS
}
