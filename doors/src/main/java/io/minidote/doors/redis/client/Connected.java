package io.minidote.doors.redis.client;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.netty.channel.Channel;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// A connection as its door and other clients see it. From any thread, unless a method says
/// otherwise.
public interface Connected extends Command.Caller {

    ClientInfo clientInfo();

    /// For a follower, which gets a stream of bytes in place of replies.
    Channel channel();

    /// Returns whether the replica has received all its begun writes. On the event loop.
    boolean handOver();

    /// Ends a blocked write with READONLY. On the event loop.
    void endBlockedWrite();

    /// Closes the connection if its client would wait for messages or invalidations in vain,
    /// because the database has moved. On the event loop.
    void releaseListener();

    /// A line of CLIENT LIST.
    String describe();

    /// The event loop of the connection.
    Executor thread();

    /// Whether the client has disconnected.
    boolean hasLeft();

    /// Whether the client waits for messages or events, and so needs to send no requests.
    boolean listens();

    /// Whether `CLIENT TRACKING` redirects its invalidations to the client with this id.
    boolean redirectsTo(long id);

    /// Takes a message for the client.
    ///
    /// @param inTurn whether it follows the replies to all requests that have begun
    /// @param isWanted asked on the event loop before the message is written
    void hear(Answer message, long bytes, boolean inTurn, BooleanSupplier isWanted);

    /// Lets the connection check again which requests and replies can proceed.
    void wake();

    /// Closes the connection at once. From then on clients don't see it.
    void close();

    /// Ends the wait of a blocked request, and returns whether there was one. On the event loop.
    boolean unblock(boolean byError);

    /// Refuses the updates that wait behind another client's script which has been running for too
    /// long. On the event loop.
    void refuseBusy();

    /// Begins no further request, ends the wait of a blocked one, and closes once all are answered.
    /// On the event loop.
    void finish();

    /// Does the same outside of a transaction, if an application has connected since this time of
    /// [System#nanoTime]. On the event loop.
    void handBack(long since);

    /// Closes if all requests are answered, or if the client does not take the replies. On the
    /// event loop.
    void dropUntaken();
}
