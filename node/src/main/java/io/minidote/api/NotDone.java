package io.minidote.api;

import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.replica.Response;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/// Why something that was asked for was not done. Nothing of it has happened, unless the node
/// [Stopped].
public abstract sealed class NotDone extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// How many objects a message names.
    private static final int NAMED = 8;

    private NotDone(String message) {
        super(message);
    }

    /// It makes no sense here: an operation its type refuses, a clock this cluster never gave out.
    /// Trying again would not help.
    public static final class Refused extends NotDone {
        private static final long serialVersionUID = 1;

        Refused(String why) {
            super(why);
        }
    }

    /// Something that a transaction had read has changed since, and it was to be committed only
    /// [Transaction#ifUnchanged]. Begin a new one, which sees the change.
    public static final class Changed extends NotDone {
        private static final long serialVersionUID = 1;

        private final transient List<Key<?, ?, ?>> objects;

        Changed(List<Key<?, ?, ?>> objects) {
            super(
                    "changed since the transaction began: "
                            + objects.stream()
                                    .limit(NAMED)
                                    .map(Key::toString)
                                    .collect(Collectors.joining(", "))
                            + (objects.size() > NAMED ? ", …" : ""));
            this.objects = objects;
        }

        /// What it had read that shows something else now, in the order it was first read in.
        public List<Key<?, ?, ?>> objects() {
            return objects;
        }
    }

    /// The updates of the clock did not arrive in time. Later, or at another replica, they may be
    /// there.
    public static final class Late extends NotDone {
        private static final long serialVersionUID = 1;

        private final transient VectorClock lacking;

        Late(VectorClock lacking) {
            super("not here in time: " + lacking);
            this.lacking = lacking;
        }

        /// The entries of the clock that are still not here.
        public VectorClock lacking() {
            return lacking;
        }
    }

    /// The requested moment is earlier than the replica's history, which `log.history.time` and
    /// `log.history.bytes` decide.
    public static final class TooEarly extends NotDone {
        private static final long serialVersionUID = 1;

        private final transient VectorClock oldest;
        private final Instant since;

        TooEarly(VectorClock oldest, Instant since) {
            super("known is only what covers %s, of %s".formatted(oldest, since));
            this.oldest = oldest;
            this.since = since;
        }

        /// Every clock that covers this one is known.
        public VectorClock oldest() {
            return oldest;
        }

        /// When the latest of that was done.
        public Instant since() {
            return since;
        }
    }

    /// The replica does not have everything yet and serves no client.
    public static sealed class Loading extends NotDone {
        private static final long serialVersionUID = 1;

        Loading(String progress) {
            super("this replica is still loading: " + progress);
        }

        private Loading(Response.NoReplicas refusal) {
            super(refusal.why() + "; nothing has happened");
        }

        private Loading(Response.NoQuorum refusal) {
            super("no quorum for strong keys: " + refusal.why() + "; nothing has happened");
        }
    }

    /// The replica reaches no majority for strong keys. It serves reads and all other keys. Try
    /// again later, or at another replica.
    public static final class NoQuorum extends Loading {
        private static final long serialVersionUID = 1;

        NoQuorum(Response.NoQuorum refusal) {
            super(refusal);
        }
    }

    /// The replica reaches too few nodes for `write.copies` or `write.sites`. It serves reads. Try
    /// again later, or at another replica.
    public static final class NoReplicas extends Loading {
        private static final long serialVersionUID = 1;

        NoReplicas(Response.NoReplicas refusal) {
            super(refusal);
        }
    }

    /// A limit is reached, or a lock has another holder; the message names it. Slow down, and try
    /// again.
    public static final class Busy extends NotDone {
        private static final long serialVersionUID = 1;

        Busy(String limit, String why) {
            super(limit + ": " + why);
        }
    }

    /// The disk is full. Reads go on, and so does what removes data; updates will when there is
    /// room.
    public static final class NoRoom extends NotDone {
        private static final long serialVersionUID = 1;

        NoRoom() {
            super("the disk is full; reads go on, and so does what removes data");
        }
    }

    /// It would let the data grow beyond `memory.max`, or the heap is nearly full. Reads and
    /// removals continue.
    public static final class OutOfMemory extends NotDone {
        private static final long serialVersionUID = 1;

        OutOfMemory(long used, long max) {
            super(
                    "the data takes %d bytes, and would grow beyond memory.max (%d): remove some, or raise it; a nearly full heap (-Xmx) lowers this limit"
                            .formatted(used, max));
        }
    }

    /// The node has stopped. Whether an update has happened is not known: it may be there when the
    /// node comes back.
    public static sealed class Stopped extends NotDone {
        private static final long serialVersionUID = 1;

        Stopped(String why) {
            super(why);
        }
    }

    /// An update of strong keys has no result within `strong.timeout`, or an update lacks its
    /// copies after `write.timeout`. The node continues to run.
    ///
    /// The update may have happened, or happen later. Repeat it only with its request id.
    public static final class Unknown extends Stopped {
        private static final long serialVersionUID = 1;

        Unknown(String why) {
            super("the update may have happened: " + why);
        }
    }

    static RuntimeException because(Response response) {
        return switch (response) {
            case Response.Refused(var why) -> new Refused(why);
            case Response.Changed(var objects) -> new Changed(objects);
            case Response.Late(var lacking) -> new Late(lacking);
            case Response.TooEarly(var oldest, var since) -> new TooEarly(oldest, since);
            case Response.Loading(var progress) -> new Loading(progress);
            case Response.Busy(var limit, var why) -> new Busy(limit, why);
            case Response.NoQuorum refusal -> new NoQuorum(refusal);
            case Response.NoReplicas refusal -> new NoReplicas(refusal);
            case Response.Unknown(var why) -> new Unknown(why);
            case Response.NoRoom() -> new NoRoom();
            case Response.OutOfMemory(var used, var max) -> new OutOfMemory(used, max);
            case Response.Stopped(var why) -> new Stopped(why);
            case Response.Updated _,
                    Response.UpdatedEach _,
                    Response.Covered _,
                    Response.Opened _,
                    Response.Aborted _,
                    Response.Watching _,
                    Response.Acknowledged _,
                    Response.Inspected _,
                    Response.Forgotten _,
                    Response.Left _ ->
                    new IllegalStateException("an answer to another question: " + response);
        };
    }
}
