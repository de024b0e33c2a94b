package io.minidote.http;

import java.util.Locale;

/// The kinds of errors in replies. The `type` member of a problem is the path of a page that
/// explains it.
enum ProblemType {
    MALFORMED(
            400,
            "The request is invalid",
            "A part of the request cannot be read; `detail` names that part and the expected form.",
            "Correct the request."),
    CROSS_SLOT(
            400,
            "The keys are in different slots",
            "In a database with shards, all keys of a request must share a slot. Nothing has happened.",
            "Give the keys the same hash tag, or send several requests."),
    UNKNOWN_USER(
            401,
            "The request has no valid login",
            "This node has users with passwords, the same as at the Redis port.",
            "Send `Authorization: Basic` with user and password; curl does so with -u user:password."),
    DENIED(
            403,
            "The user has no right to this",
            "`detail` names the command, key or channel. A request needs the right to the Redis command"
                    + " that does the same, such as minidote.read.",
            "ACL SETUSER grants rights."),
    FOREIGN(
            403,
            "The request comes from another site",
            "A web page of another origin sent the request, or it names a host that this node does not"
                    + " know as itself. Browsers can be made to do that without their user's knowledge.",
            "Set http.origins to allow a page, http.names to allow a host name."),
    NOT_FOUND(
            404,
            "This address does not exist",
            "The path, data type, document or transaction does not exist.",
            "See /openapi.json for all paths and /v1/types for all data types."),
    WRONG_METHOD(
            405,
            "This address does not accept this method",
            "The header `Allow` lists the methods that it takes.",
            "Use one of those."),
    TOO_SLOW(
            408,
            "The request did not arrive in time",
            "The whole request must arrive within 30 seconds.",
            "Send it again, or in smaller parts."),
    REFUSED(
            409,
            "The data does not allow it",
            "The operation was understood, and is not possible now: a bounded counter would fall below"
                    + " zero, for example. Nothing has happened.",
            "`detail` says what is in the way."),
    CHANGED(
            409,
            "Another client has changed it",
            "An object that was to be unchanged since the transaction began has changed here. Nothing"
                    + " has happened.",
            "Begin the transaction again."),
    FORGOTTEN(
            410,
            "History does not reach that far back",
            "`oldest` is the earliest clock that can be read, `since` its time.",
            "Ask for a later moment; log.history.time and log.history.bytes keep more."),
    EXISTS(
            412,
            "The object exists",
            "The request has `If-None-Match: *`. Nothing has happened.",
            "Update the object, or leave the header out to replace it."),
    TOO_LARGE(
            413,
            "The request is too large",
            "The body, a value in it, or the line and headers before it, exceed a limit; or the request needs more heap than is free. Nothing has happened.",
            "Send smaller requests, or raise the limit that `detail` names."),
    OTHER_SHARD(
            421,
            "The key belongs to another shard",
            "`slot` is the key's slot, `shard` its owner, and `address` the owner's Redis port. Nothing has happened.",
            "Send the request to a node of that shard."),
    ID_USED(
            422,
            "The request id was used for another request",
            "This user has sent other updates with the same `Idempotency-Key`. Nothing has happened.",
            "Choose a new id for each request."),
    FAILED(
            500,
            "An internal error occurred",
            "The request was not carried out because of an error in Minidote; its log says more.",
            "Please report it."),
    LOADING(
            503,
            "The node does not serve yet",
            "It reads its data or joins the cluster; `detail` says how far it is.",
            "Wait, or ask another node."),
    BEHIND(
            503,
            "The node lacks updates that the clock covers",
            "`lacking` lists, by replica, how many updates have not arrived here. Nothing has happened.",
            "Try again later, or wait longer with `Prefer: wait=SECONDS`."),
    BUSY(
            503,
            "A limit is reached",
            "`limit` is its name in the configuration. Nothing has happened.",
            "Try again in a moment."),
    NO_QUORUM(
            503,
            "The node reaches no majority for strong keys",
            "Nothing has happened. Reads and updates of other keys still work.",
            "Try again later, or at another node."),
    NO_REPLICAS(
            503,
            "The node reaches too few nodes for write.copies or write.sites",
            "Nothing has happened. Reads still work.",
            "Try again later, or at another node."),
    STOPPED(
            503,
            "The node is stopping",
            "Whether an update has happened is not known.",
            "Repeat it at another node with the same `Idempotency-Key`."),
    UNKNOWN_RESULT(
            504,
            "An update has no result in time",
            "It has exceeded strong.timeout or write.timeout. It may have happened, or happen later.",
            "Repeat it with the same `Idempotency-Key`, at any node."),
    TOO_LONG(
            507,
            "The reply is too long",
            "The reply would exceed limit.http-output or the free heap. If the request was an update, it has happened, and `happened` is true.",
            "Read fewer objects at once, or a part of them with `?elements=`; update with `Prefer: return=minimal`; or raise the limit."),
    FULL(
            507,
            "There is no room for more data",
            "The memory that the data may take, the heap, or the disk is full. Nothing has happened. Reads and removals still work.",
            "Remove data, or raise memory.max, memory.total or the size of the disk.");

    final int status;
    final String title;
    final String meaning;
    final String advice;

    ProblemType(int status, String title, String meaning, String advice) {
        this.status = status;
        this.title = title;
        this.meaning = meaning;
        this.advice = advice;
    }

    /// The name in the address of its page.
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
