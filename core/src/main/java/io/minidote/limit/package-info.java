/// One limit for all replicas, without a round trip.
///
/// The rights of a window are divided among the members by a rule, and each uses only its own. A
/// member lends unused rights to a busy one until the window ends. Start reading at
/// [io.minidote.limit.Limit].
package io.minidote.limit;
