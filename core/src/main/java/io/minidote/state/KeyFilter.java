package io.minidote.state;

import io.minidote.base.Bytes;
import java.util.function.BiPredicate;

/// The keys of a state that are written for a receiver.
///
/// @param keeps takes a bucket and a key. Any thread may call it
/// @param mark is written in addition, behind the other keys of its bucket
public record KeyFilter(BiPredicate<Bytes, Bytes> keeps, Objects.Entry<?, ?, ?> mark) {}
