/// Reads RDB, the format of Redis and Valkey for snapshots and for the payloads of DUMP.
package io.minidote.doors.redis.rdb;
