/// The node's side of `minidote import`. Start reading at [Ingest].
package io.minidote.doors.redis.ingest;
