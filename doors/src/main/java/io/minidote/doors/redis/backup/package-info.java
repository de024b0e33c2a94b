/// The data of keys on its way into a backup and back.
///
/// A value is a list of pieces, which its type describes. A [Portion] holds the pieces of one
/// transaction, so a key of any size stays within the limits of a node. Start reading at [Imports].
package io.minidote.doors.redis.backup;
