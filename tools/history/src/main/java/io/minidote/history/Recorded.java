package io.minidote.history;

/// A transaction and its position in the file.
///
/// @param line the line number, from 1 on
public record Recorded(long line, Transaction transaction) {}
