package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.shard.Shard;
import java.io.IOException;

/// Sends `FT._SHARD` to another shard, and waits for the reply.
@FunctionalInterface
public interface ShardTransport {

    /// @throws IOException if the shard is unreachable or replies with an error
    Bytes call(Shard shard, Bytes message) throws IOException;
}
