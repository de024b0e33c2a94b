package io.minidote.doors.redis.command;

import io.minidote.doors.users.KnownCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The categories of commands, by which users are given rights: as in Redis they follow from a
/// command's flags and group, with some exceptions.
public final class CommandCategories {

    /// What each group of the table is called; the others are no category.
    private static final Map<String, String> GROUPS =
            Map.ofEntries(
                    Map.entry("string", "string"),
                    Map.entry("bitmap", "bitmap"),
                    Map.entry("hash", "hash"),
                    Map.entry("set", "set"),
                    Map.entry("sorted-set", "sortedset"),
                    Map.entry("list", "list"),
                    Map.entry("hyperloglog", "hyperloglog"),
                    Map.entry("geo", "geo"),
                    Map.entry("stream", "stream"),
                    Map.entry("pubsub", "pubsub"),
                    Map.entry("generic", "keyspace"),
                    Map.entry("connection", "connection"),
                    Map.entry("transactions", "transaction"),
                    Map.entry("scripting", "scripting"));

    /// All categories of the commands for which the rule does not hold.
    private static final Map<String, Set<String>> EXCEPTIONS = new HashMap<>();

    static {
        except("slow", "client function pubsub script xgroup xinfo");
        except("slow stream", "xgroup|help xinfo|help");
        except("slow", "acl|help config|help latency|help memory|help module|help pubsub|help");
        except("slow", "slowlog|help");
        except("connection fast", "asking readonly readwrite");
        except("scripting slow", "function|help script|help");
        except("scripting slow write", "function|delete function|flush function|load");
        except("scripting slow write", "function|restore");
        except(
                "connection slow",
                "client|caching client|getname client|getredir client|help client|id client|info"
                        + " client|no-touch client|reply client|setinfo client|setname"
                        + " client|tracking client|trackinginfo command command|count command|docs"
                        + " command|getkeys command|getkeysandflags command|help command|info"
                        + " command|list wait waitaof");
        except("admin connection dangerous slow", "client|list client|no-evict");
        except("admin dangerous slow", "debug module|list monitor");
        except("admin dangerous fast", "lastsave role");
        except("dangerous slow", "info");
        except("slow", "object");
        except("keyspace slow", "object|help");
        except("fast keyspace read", "dbsize");
        except("dangerous keyspace read slow", "keys");
        except("dangerous keyspace slow write", "flushall flushdb restore");
        except("dangerous fast keyspace write", "swapdb");
        except("admin dangerous read slow", "minidote.export");
        except("admin dangerous slow write", "minidote.import minidote.clear");
        except(
                "admin dangerous slow write",
                "minidote.ingest|state minidote.ingest|apply minidote.ingest|clear minidote.ingest|end");
        except("dangerous list set slow sortedset write", "sort");
        except("dangerous list read set slow sortedset", "sort_ro");
    }

    private static void except(String categories, String names) {
        for (var name : names.split(" ")) {
            EXCEPTIONS.put(name, new TreeSet<>(List.of(categories.split(" "))));
        }
    }

    private CommandCategories() {}

    public static Set<String> of(Command command) {
        var exception = EXCEPTIONS.get(command.name());
        if (exception != null) {
            return exception;
        }
        var categories = new TreeSet<String>();
        var flags = command.manner().flags();
        var group = GROUPS.get(command.group());
        if (group != null) {
            categories.add(group);
        }
        if (flags.contains("write")) {
            categories.add("write");
        }
        if (flags.contains("readonly") && !"scripting".equals(group)) {
            categories.add("read");
        }
        if (flags.contains("admin")) {
            categories.add("admin");
            categories.add("dangerous");
        }
        if (flags.contains("pubsub")) {
            categories.add("pubsub");
        }
        if (flags.contains("blocking")) {
            categories.add("blocking");
        }
        categories.add(flags.contains("fast") ? "fast" : "slow");
        return categories;
    }

    /// @param all the table of commands
    public static KnownCommands known(List<Command> all) {
        var known = new HashMap<String, Set<String>>();
        all.stream()
                .filter(Command::isThere)
                .forEach(command -> known.put(command.name(), of(command)));
        return new KnownCommands(known);
    }
}
