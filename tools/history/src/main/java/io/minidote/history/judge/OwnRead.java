package io.minidote.history.judge;

/// A read of a key that the same transaction had changed before.
///
/// @param key the key
/// @param found the value read
/// @param expected the value that its own change should have given
record OwnRead(int transaction, String key, String found, String expected) {}
