/// The base of all other packages: bytes as values, their reading and writing, persistent maps and
/// sets.
///
/// Foreign bytes are read through [io.minidote.base.ByteReader], which accepts a length only if
/// that many bytes follow. The result is a [io.minidote.base.Decoded]: a value, or the place and
/// reason of the error. Values know their memory: [io.minidote.base.Weighed]. Conditions that must
/// hold are checked by [io.minidote.base.Invariant].
///
/// Start reading at [io.minidote.base.Bytes].
package io.minidote.base;
