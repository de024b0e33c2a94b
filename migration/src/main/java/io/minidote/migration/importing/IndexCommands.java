package io.minidote.migration.importing;

import io.minidote.doors.redis.rdb.Item;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.regex.Pattern;

/// The commands of a source that change search indexes. Every shard gets them.
final class IndexCommands {

    private static final Pattern NAMES = Pattern.compile("_?FT\\._?(CREATE|ALTER|DROP|ALIAS).*");

    private IndexCommands() {}

    static boolean includes(Item item) {
        var name = Loader.command(item);
        return name.contains("FT.") && NAMES.matcher(name).matches() && item.words().size() > 1;
    }

    /// Removes the underscore with which Redis 8 begins the commands for its replicas.
    static Item forNode(Item item) {
        var words = new ArrayList<>(item.words());
        var name = words.getFirst();
        words.set(0, name.slice(name.at(0) == '_' ? 1 : 0, name.length()));
        return new Item.Call(item.database(), words);
    }

    /// The reason why a node would refuse the definition of a new index.
    static Optional<String> obstacle(Item item) {
        try {
            if (Loader.command(item).contains("CREATE")) {
                var _ = Definition.parse(item.words().subList(2, item.words().size()));
            }
            return Optional.empty();
        } catch (SearchException refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }
}
