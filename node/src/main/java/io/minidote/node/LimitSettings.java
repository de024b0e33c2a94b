package io.minidote.node;

import static io.minidote.node.SettingType.GIB;
import static io.minidote.node.SettingType.KIB;
import static io.minidote.node.SettingType.MIB;
import static io.minidote.node.SettingType.MOST;
import static io.minidote.node.SettingType.MOST_INT;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.link.LinkOptions;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.WatchLimits;

/// The settings that limit what requests, peers and clients may take: all begin with `limit`.
interface LimitSettings {

    Setting<Long> LIMIT_VALUE =
            new Setting<>(
                    "limit.value",
                    SettingType.bytes(KIB, 512 * MIB),
                    30 * MIB,
                    "maximum size of a value; other limits follow from it unless they "
                            + "are set. A value is refused if another member accepts less");

    Setting<Long> LIMIT_TRANSACTION =
            new Setting<>(
                    "limit.transaction",
                    SettingType.bytes(KIB, GIB),
                    31 * MIB,
                    "maximum size of a transaction, except for copies and removals");

    Setting<Long> LIMIT_WAITING =
            new Setting<>(
                    "limit.waiting",
                    SettingType.bytes(KIB, MOST),
                    ExchangeLimits.DEFAULT.waitingBytes(),
                    "maximum size of peers' transactions that wait for earlier ones");

    Setting<Long> LIMIT_WINDOW =
            new Setting<>(
                    "limit.window",
                    SettingType.bytes(KIB, MOST_INT),
                    31 * MIB,
                    "maximum data sent to a peer and not yet acknowledged; unless it is set, at most 1/128 of the memory");

    Setting<Long> LIMIT_TAIL =
            new Setting<>(
                    "limit.tail",
                    SettingType.bytes(KIB, MOST),
                    ExchangeLimits.DEFAULT.tailBytes(),
                    "size of this node's newest transactions kept in memory for its peers");

    Setting<Long> LIMIT_MESSAGE =
            new Setting<>(
                    "limit.message",
                    SettingType.bytes(KIB, GIB),
                    (long) ExchangeLimits.DEFAULT.messageBytes(),
                    "maximum size of the transactions in one message to a peer; a larger "
                            + "transaction travels alone");

    Setting<Integer> LIMIT_TRANSFERS =
            Setting.positive(
                    "limit.transfers",
                    ExchangeLimits.DEFAULT.transfers(),
                    "maximum state transfers from this node at the same time, to hubs and to edges each");

    Setting<Long> LIMIT_INBOX =
            new Setting<>(
                    "limit.inbox",
                    SettingType.bytes(MIB, MOST),
                    96 * MIB,
                    "maximum size of unprocessed messages from peers; others are dropped "
                            + "and requested again");

    Setting<Integer> LIMIT_PEERS =
            Setting.positive(
                    "limit.peers",
                    LinkOptions.DEFAULT_MAX_PEERS,
                    "maximum known nodes; by default up to 64 MiB may be queued for each");

    Setting<Integer> LIMIT_QUEUE =
            Setting.positive("limit.queue", 10_000, "maximum requests that wait to be applied");

    Setting<Long> LIMIT_QUEUE_BYTES =
            new Setting<>(
                    "limit.queue-bytes",
                    SettingType.bytes(MIB, MOST),
                    256 * MIB,
                    "maximum size of unanswered updates of all clients; a single larger "
                            + "one is accepted");

    Setting<Integer> LIMIT_WAITING_REQUESTS =
            Setting.positive(
                    "limit.waiting-requests",
                    10_000,
                    "maximum requests that wait for missing updates (MINIDOTE.AFTER), and as many that wait "
                            + "for other members (WAIT)");

    Setting<Integer> LIMIT_EXPECTING_REQUESTS =
            Setting.positive(
                    "limit.expecting-requests",
                    10_000,
                    "maximum blocking commands that wait, such as BLPOP");

    Setting<Integer> LIMIT_OPEN_TRANSACTIONS =
            Setting.positive(
                    "limit.open-transactions", 1_000, "maximum open interactive transactions");

    Setting<Amount> LIMIT_OLD_VERSIONS =
            new Setting<>(
                    "limit.old-versions",
                    SettingType.amount(KIB),
                    new Amount.Share(25),
                    "maximum memory, in bytes or as a percentage like `memory.max`, of replaced values that are kept for "
                            + "running reads; beyond it, interactive transactions older than a second"
                            + " are ended");

    Setting<Integer> LIMIT_WATCHES =
            new Setting<>(
                    "limit.watches",
                    SettingType.count(0),
                    WatchLimits.USUAL.watches(),
                    "maximum watches of objects");

    Setting<Integer> LIMIT_WATCH_QUEUE =
            Setting.positive(
                    "limit.watch-queue",
                    10_000,
                    "maximum events queued for one watch; when the queue is full the "
                            + "watch ends, and a new one can resume from its last clock");

    Setting<Long> LIMIT_WATCH_HISTORY =
            new Setting<>(
                    "limit.watch-history",
                    SettingType.bytes(0, MOST),
                    WatchLimits.USUAL.historyBytes(),
                    "size of the record of recent transactions from which watches resume");

    Setting<Integer> LIMIT_EARLIER_VIEWS =
            Setting.positive(
                    "limit.earlier-views",
                    2,
                    "maximum earlier moments that are loaded at the same time, as for MINIDOTE.AT");

    Setting<Amount> LIMIT_EARLIER_VIEW =
            new Setting<>(
                    "limit.earlier-view",
                    SettingType.amount(KIB),
                    new Amount.Share(5),
                    "maximum memory for the data of one earlier moment, in bytes or as a percentage "
                            + "like `memory.max`");

    Setting<Integer> LIMIT_EXPIRED =
            Setting.positive(
                    "limit.expired",
                    ExpirySettings.USUAL.keys(),
                    "maximum expired keys and fields removed by one transaction");

    Setting<Integer> LIMIT_CLIENTS =
            Setting.positive("limit.clients", 10_000, "maximum Redis connections");

    Setting<Integer> LIMIT_HTTP_CLIENTS =
            Setting.positive("limit.http-clients", 10_000, "maximum HTTP connections");

    Setting<Long> LIMIT_HTTP_BODY =
            new Setting<>(
                    "limit.http-body",
                    SettingType.bytes(KIB, GIB),
                    64 * MIB,
                    "maximum size of the body of one HTTP request");

    Setting<Long> LIMIT_HTTP_INPUT =
            new Setting<>(
                    "limit.http-input",
                    SettingType.bytes(MIB, MOST),
                    256 * MIB,
                    "maximum size of the unanswered HTTP requests of all clients; beyond it requests are"
                            + " refused");

    Setting<Long> LIMIT_HTTP_OUTPUT =
            new Setting<>(
                    "limit.http-output",
                    SettingType.bytes(MIB, MOST),
                    256 * MIB,
                    "maximum size of replies and feeds queued for all HTTP clients; beyond it the clients that "
                            + "have not read for the longest time are disconnected, feeds 5 s before others");

    Setting<Integer> LIMIT_ARGUMENTS =
            new Setting<>(
                    "limit.arguments",
                    SettingType.count(16),
                    1 << 20,
                    "maximum arguments of one Redis request");

    Setting<Long> LIMIT_BULK =
            new Setting<>(
                    "limit.bulk",
                    SettingType.bytes(KIB, GIB),
                    30 * MIB,
                    "maximum size of one argument of a Redis request");

    Setting<Long> LIMIT_INLINE =
            new Setting<>(
                    "limit.inline",
                    SettingType.bytes(KIB, GIB),
                    64 * KIB,
                    "maximum size of a Redis request typed as a line");

    Setting<Long> LIMIT_QUERY =
            new Setting<>(
                    "limit.query",
                    SettingType.bytes(KIB, MOST),
                    31 * MIB,
                    "maximum size of one Redis request, or of all requests between MULTI "
                            + "and EXEC");

    Setting<Integer> LIMIT_PIPELINE =
            Setting.positive(
                    "limit.pipeline",
                    10_000,
                    "maximum unanswered requests of one Redis connection");

    Setting<Long> LIMIT_CLIENT_OUTPUT =
            new Setting<>(
                    "limit.client-output",
                    SettingType.bytes(KIB, MOST),
                    256 * MIB,
                    "maximum size of replies queued for one Redis client");

    Setting<Long> LIMIT_OUTPUT =
            new Setting<>(
                    "limit.output",
                    SettingType.bytes(MIB, MOST),
                    512 * MIB,
                    "maximum size of replies queued for all Redis clients; beyond it clients that"
                            + " do not read are disconnected");

    Setting<Long> LIMIT_INPUT =
            new Setting<>(
                    "limit.input",
                    SettingType.bytes(MIB, MOST),
                    256 * MIB,
                    "maximum size of incomplete and blocked requests and of subscriptions of all"
                            + " Redis clients; beyond it the client with the most is disconnected");

    Setting<Long> LIMIT_SCRIPT_MEMORY =
            new Setting<>(
                    "limit.script-memory",
                    SettingType.bytes(MIB, MOST),
                    64 * MIB,
                    "maximum memory of one running script");
}
