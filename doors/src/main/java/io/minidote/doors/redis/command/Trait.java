package io.minidote.doors.redis.command;

import java.util.function.BiPredicate;

/// The facts of a command that it has or lacks.
public enum Trait implements Fact {
    // --- data

    /// It belongs to one data type.
    OF_TYPE,

    /// That type is a collection: the elements of a long reply are read as they are sent.
    OF_COLLECTION,

    /// See [Command#isSmall].
    SMALL,

    /// See [Command#isBrief].
    BRIEF,

    /// It does not count as a use of its keys, as in Redis.
    NO_USE,

    /// It reads keys that its request does not name.
    READS_OTHER_KEYS,

    /// It counts keys, so it has to know which have expired.
    COUNTS_KEYS,

    /// It is about all databases, not that of the connection.
    ALL_DATABASES,

    /// Its words may name buckets, including that of the users.
    NAMES_BUCKETS,

    /// It removes or replaces data in bulk, so an edge refuses it.
    ONLY_AT_HUBS,

    // --- strong keys and shards

    /// It uses a key of another database.
    ACROSS_DATABASES,

    /// It adds new elements, so that its reply decides nothing.
    ONLY_ADDS,

    /// It runs at its own replica even if its key is strong.
    NEEDS_NO_ORDER,

    /// The writer runs it, but it changes no data.
    ONLY_READS,

    /// It changes only the stored scripts. As in Redis, it runs while writes are paused or off.
    STORES_SCRIPTS,

    /// An import sends it to every shard.
    FOR_EVERY_SHARD,

    // --- scripts

    /// Word 1 is the text of a script.
    SENDS_SCRIPT,

    /// Word 1 is the hash of a script.
    NAMES_SCRIPT,

    /// The words from 2 on are hashes of scripts.
    SHOWS_SCRIPTS,

    /// Its keys are those that a script declares.
    DECLARES_KEYS,

    CALLS_FUNCTION,

    /// It shows or changes the libraries of functions.
    MANAGES_FUNCTIONS,

    // --- connections

    /// Its arguments may contain a password.
    SECRET,

    /// A client with subscriptions may send it in RESP2.
    FOR_SUBSCRIBERS,

    /// Its effects outlast the start, during which any client may be admitted.
    FOR_KNOWN_USERS,

    /// It has to work at a node that can't join, but not before the users on disk are read.
    FOR_STORED_USERS,

    /// A provisional login may use it, although it has the flag `admin`.
    FOR_PROVISIONAL_LOGINS,

    /// Its connection belongs to a tool such as `minidote backup`, which has to stay at its node.
    OF_TOOLS,

    /// It is about the node that the client has connected to, so no primary runs it.
    OF_NODE,

    /// The primary runs it like a command about data: it is about channels, other clients or slots.
    OF_CLIENTS,

    /// Later writes depend on it, so the primary runs it even after READONLY.
    PREPARES_WRITES,

    /// It only reads, but CLIENT PAUSE WRITE holds it back. In Redis it may change its keys.
    PAUSES_WITH_WRITES,

    /// CLIENT PAUSE never holds it back.
    ENDS_PAUSE,

    /// CLIENT CACHING applies to the command after it.
    KEEPS_CACHING,
    CHOOSES_TRACKING,
    CHOOSES_CACHING,
    CHOOSES_DATABASE,
    RUNS_TRANSACTION,
    DISCARDS_TRANSACTION,

    /// Its reply is the number of members with the earlier updates.
    COUNTS_COPIES,

    /// Its words from word 2 on are a request that reads.
    WRAPS_READ,

    /// With BEGIN it begins an export, also of an earlier moment.
    EXPORTS;

    /// The trait for some requests only: see [Command#has(Trait, ReadContext, Request)].
    public Fact when(BiPredicate<ReadContext, Request> condition) {
        return new Fact.Conditional(this, condition);
    }
}
