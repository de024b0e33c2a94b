package io.minidote.node;

import io.minidote.shard.Shard;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The settings of a node whose cluster is one shard of a database.
interface ShardSettings {

    Setting<String> SHARD_NAME =
            new Setting<>(
                    "shard.name",
                    new SettingType<>("a name in shard.map", name -> name, name -> name),
                    "",
                    "the shard of this node, from `shard.map`");

    Setting<List<Shard>> SHARD_MAP =
            new Setting<>(
                    "shard.map",
                    new SettingType<>(
                            "a list such as s1@db1:6379,s2@db2:6379",
                            ShardList::parse,
                            ShardList::print),
                    List.of(),
                    "all shards as name@host:port, with their addresses for Redis clients; they get equal ranges of slots, unless each names its own, as in s1@db1:6379=0-999");

    Setting<String> SHARD_USER =
            new Setting<>(
                    "shard.user",
                    SettingType.NAME,
                    "default",
                    "the user as which this node logs in at other shards");

    Setting<Optional<Path>> SHARD_PASSWORD_FILE =
            Setting.file(
                    "shard.password-file",
                    "file with the password of `shard.user`; default: the password of the Redis port");

    Setting<Optional<Path>> SHARD_TLS_CA =
            Setting.file(
                    "shard.tls.ca",
                    "PEM file with the private authority of the other shards' Redis ports; default: `peer.tls.ca` if it has signed `redis.tls.certificate`, else the certificates in that file");
}
