package io.minidote.history.judge;

/// A read of a counter by a transaction.
///
/// @param own the sum of the transaction's own earlier increments
record CountRead(int transaction, Counter counter, long value, long own) {}
