package io.minidote.node;

import io.minidote.link.Bandwidth;
import io.minidote.link.LineOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.replica.CopyRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings about other nodes: where they are, where they reach this one, and TLS between them.
interface PeerSettings {

    Setting<String> PEER_HOST =
            new Setting<>(
                    "peer.host",
                    SettingType.HOST,
                    "127.0.0.1",
                    "address that accepts peers; default: this node's address in `nodes`");

    Setting<Integer> PEER_PORT =
            new Setting<>(
                    "peer.port",
                    SettingType.PORT,
                    7800,
                    "port for peers; default: this node's port in `nodes`");

    Setting<List<PeerAddress>> NODES =
            new Setting<>(
                    "nodes",
                    SettingType.NODES,
                    List.of(),
                    "all nodes of the cluster as name@host:port, separated by commas; "
                            + "this node may be left out if `node.name` is set");

    Setting<Optional<Place>> PEER_ADVERTISE =
            new Setting<>(
                    "peer.advertise",
                    SettingType.PLACE,
                    Optional.empty(),
                    "address (host:port) at which peers reach this node; default: its "
                            + "address in `nodes`, else `peer.host` and `peer.port`; for 0.0.0.0 "
                            + "the address that its connections come from");

    Setting<String> PEER_PASSWORD =
            new Setting<>(
                    "peer.password",
                    SettingType.SECRET,
                    "",
                    "the password that peers without TLS prove to each other; default: that of "
                            + "`redis.password` or `redis.password-file`");

    Setting<Optional<Path>> PEER_PASSWORD_FILE =
            Setting.file(
                    "peer.password-file",
                    "a file whose first line is that password; read for each new connection");

    Setting<Optional<Path>> PEER_TLS_CERTIFICATE =
            Setting.file(
                    "peer.tls.certificate",
                    "PEM file with this node's certificate; with the next two settings, "
                            + "peers use mutual TLS");

    Setting<Optional<Path>> PEER_TLS_KEY =
            Setting.file(
                    "peer.tls.key",
                    "PEM file with the private key of that certificate, without a " + "password");

    Setting<Optional<Path>> PEER_TLS_CA =
            Setting.file(
                    "peer.tls.ca",
                    "PEM file with the certificate authorities; a certificate of any of "
                            + "them admits a peer");

    Setting<List<String>> PEER_BANNED =
            new Setting<>(
                    "peer.banned",
                    SettingType.NAMES,
                    List.of(),
                    "names of nodes that this node refuses, separated by commas");

    Setting<List<String>> PEER_ADMITTED =
            new Setting<>(
                    "peer.admitted",
                    SettingType.NAMES,
                    List.of(),
                    "names of nodes that this node admits although they were expelled; set it at every node");

    Setting<LineOptions.Compression> PEER_COMPRESSION =
            new Setting<>(
                    "peer.compression",
                    SettingType.oneOf(LineOptions.Compression.class),
                    LineOptions.USUAL.compression(),
                    "`auto` compresses for distant peers and on slow links, but not with TLS; `on` for all peers, `off` in neither direction");

    Setting<Bandwidth> PEER_MAX_RATE =
            new Setting<>(
                    "peer.max-rate",
                    new SettingType<>(Bandwidth.NOTATION, Bandwidth::parse, Bandwidth::toString),
                    LineOptions.USUAL.maxRate(),
                    "maximum rate at which this node sends to each peer, after compression, such as 20 Mbit/s");

    Setting<Optional<Duration>> PEER_NEAR =
            new Setting<>(
                    "peer.near",
                    SettingType.duration(Duration.ofMillis(1)).orOff(),
                    Optional.of(Duration.ofMillis(5)),
                    "round trip up to which hubs act as one Redis: one of them runs the commands of all their Redis clients; `off`: this node runs its own");

    Setting<List<Place>> JOIN =
            new Setting<>(
                    "join",
                    SettingType.PLACES,
                    List.of(),
                    "addresses (host:port, separated by commas) of nodes whose cluster "
                            + "this node joins; a host name may stand for many addresses and is "
                            + "resolved again each time");

    Setting<Duration> COMPARE_EVERY =
            Setting.duration(
                    "compare.every",
                    Duration.ofMinutes(5),
                    "pause between two background comparisons of the members' data; 0 s: this node begins none");

    Setting<Integer> JOIN_EXPECT =
            new Setting<>(
                    "join-expect",
                    SettingType.count(0),
                    0,
                    "number of empty nodes that must meet by `join` to create a cluster; 0: a node with `join` "
                            + "waits for an existing cluster");

    Setting<Integer> WRITE_COPIES =
            Setting.positive(
                    "write.copies",
                    CopyRule.LOCAL.copies(),
                    "number of nodes, including this one, that have a write on disk before its reply");

    Setting<Integer> WRITE_SITES =
            Setting.positive(
                    "write.sites",
                    CopyRule.LOCAL.sites(),
                    "number of sites, including this one, that have a write on disk before its reply");

    Setting<Duration> WRITE_TIMEOUT =
            new Setting<>(
                    "write.timeout",
                    SettingType.duration(Duration.ofMillis(100)),
                    CopyRule.LOCAL.timeout(),
                    "maximum time for which a reply waits for write.copies and write.sites");
}
