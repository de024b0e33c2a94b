package io.minidote.state;

/// An object that was read from a saved state.
public sealed interface SavedObject permits Objects.Entry, EncodedObject {

    Objects.Entry<?, ?, ?> decoded();
}
