/// The FT commands of the Redis door. Start reading at [io.minidote.search.redis.SearchCommands].
package io.minidote.search.redis;
