/// Reads RDB, the format of Redis and Valkey for snapshots and for the payloads of DUMP.
///
/// A value is read in pieces, so the memory does not depend on its size. No length in the input is
/// trusted. Start reading at [RdbFile] or [RedisPayload]; both use [RdbValue].
package io.minidote.doors.redis.rdb;
