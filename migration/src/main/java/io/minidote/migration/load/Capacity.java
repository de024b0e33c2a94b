package io.minidote.migration.load;

import io.minidote.client.Reply;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.doors.redis.rdb.RdbValue;
import java.util.ArrayList;
import java.util.List;

/// The limits of the requests that load data into a node.
///
/// @param word maximum bytes of one argument
/// @param transaction maximum bytes of the data in one request
/// @param mayEverything whether the user has every right
public record Capacity(int word, long transaction, boolean mayEverything) {

    /// The request for them.
    public static final List<String> REQUEST = List.of("MINIDOTE.EXPORT", "LIMITS");

    /// The default settings.
    public static final Capacity USUAL =
            new Capacity(Limits.DEFAULT.bulk(), Limits.DEFAULT.query(), true);

    /// For a user that may only restore. Data is sent as it is.
    public static final Capacity UNKNOWN = new Capacity(Integer.MAX_VALUE, Long.MAX_VALUE, false);

    /// Reads the reply to [#REQUEST].
    public static Capacity of(Reply reply) {
        if (reply instanceof Reply.Failure) {
            return UNKNOWN;
        }
        var numbers = reply.many().stream().mapToLong(Reply::number).toArray();
        return new Capacity((int) Math.min(numbers[0], numbers[1]), numbers[1], numbers[3] == 1);
    }

    /// The limits that both nodes keep.
    public Capacity least(Capacity other) {
        return new Capacity(
                Math.min(word, other.word),
                Math.min(transaction, other.transaction),
                mayEverything && other.mayEverything);
    }

    /// The weight of a usual transaction. The node passes over its keys several times, so they must
    /// fit into the processor's cache.
    public long batch() {
        return Math.min(32 << 10, transaction / 8);
    }

    /// A request that ends with data, in as many arguments as it needs.
    public List<String> withData(List<String> words, String data) {
        var all = new ArrayList<>(words);
        for (var at = 0L; at < data.length(); at += word) {
            all.add(data.substring((int) at, (int) Math.min(data.length(), at + word)));
        }
        return all;
    }

    public RdbValue.Sizes sizes() {
        return new RdbValue.Sizes(word, Math.min(64 << 10, transaction / 16));
    }

    public CommandReader commands(RdbInput in, long database) {
        return new CommandReader(in, database, word, transaction);
    }
}
