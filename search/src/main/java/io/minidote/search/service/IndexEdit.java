package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.Prepared;
import io.minidote.replica.Writing;
import io.minidote.search.index.KeyDocument;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Source;
import io.minidote.state.Bucket;
import io.minidote.state.StoredIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A change of an index's definition or of an alias.
///
/// @param words the definition, the added fields, or the name of the alias's index
public record IndexEdit(Kind kind, Bytes bucket, Bytes name, List<Bytes> words) {

    private static final int MOST_INDEXES = 256;
    private static final int MOST_ALIASES = 4_096;
    private static final int LONGEST_DEFINITION = 256 << 10;

    public enum Kind {
        CREATE,
        ALTER,
        DROP,
        DROP_WITH_KEYS,
        ADD_ALIAS,
        UPDATE_ALIAS,
        DELETE_ALIAS
    }

    /// The rights of the client, and the way in which it deletes keys.
    public interface Author {

        /// Whether it may write all keys with this prefix.
        boolean mayWrite(Bytes prefix);

        default void delete(Writing writing, Bytes bucket, Bytes key) {
            throw SearchException.unsupported("DD");
        }
    }

    /// An index that exists.
    record Target(StoredIndex place, Definition definition) {}

    /// The stored definitions in a view or a transaction.
    interface Registers {
        LastWriterWinsRegister at(StoredIndex place);
    }

    /// The reason for which it is refused after it has succeeded.
    public SearchException.Reason reasonOfRepetition() {
        return switch (kind) {
            case CREATE, ALTER, ADD_ALIAS, UPDATE_ALIAS -> SearchException.Reason.EXISTS;
            case DROP, DROP_WITH_KEYS, DELETE_ALIAS -> SearchException.Reason.NO_INDEX;
        };
    }

    /// @throws SearchException if it is refused. The definitions are then unchanged
    public void apply(Writing writing, Author author) {
        Registers stored = place -> writing.read(place.key());
        var alias = StoredIndex.alias(bucket, name);
        switch (kind) {
            case CREATE -> create(writing, stored, author);
            case ALTER -> {
                var target = target(stored, name, author);
                put(writing, target.place, target.definition.with(words).words());
            }
            case DROP, DROP_WITH_KEYS -> drop(writing, target(stored, name, author), author);
            case ADD_ALIAS, UPDATE_ALIAS -> {
                var index = new Arguments(words).word("the index");
                if (!stored.at(StoredIndex.index(bucket, index)).exists()) {
                    throw new SearchException(
                            SearchException.Reason.NO_INDEX,
                            "Unknown index name (or name is an alias itself)");
                }
                target(stored, index, author);
                var earlier = find(stored, name);
                if (earlier.isEmpty()) {
                    requireRoom(writing, true, MOST_ALIASES);
                } else if (earlier.get().place.name().equals(name)) {
                    throw SearchException.invalid("Alias conflicts with an existing index name");
                } else if (kind == Kind.ADD_ALIAS) {
                    throw new SearchException(
                            SearchException.Reason.EXISTS, "Alias already exists");
                } else {
                    requireRights(earlier.get().definition, author);
                }
                put(writing, alias, List.of(index));
            }
            case DELETE_ALIAS -> {
                if (!stored.at(alias).exists()) {
                    throw new SearchException(
                            SearchException.Reason.NO_INDEX, "Alias does not exist");
                }
                find(stored, name).ifPresent(target -> requireRights(target.definition, author));
                remove(writing, alias);
            }
        }
    }

    private void create(Writing writing, Registers stored, Author author) {
        var place = StoredIndex.index(bucket, name);
        if (place.isReserved()) {
            throw SearchException.invalid(
                    "The bucket %s is reserved, and can't have an index", bucket);
        }
        requireRights(Definition.parseNew(words), author);
        if (find(stored, name).isPresent()) {
            throw new SearchException(SearchException.Reason.EXISTS, "Index already exists");
        }
        requireRoom(writing, false, MOST_INDEXES);
        put(writing, place, words);
    }

    private void drop(Writing writing, Target target, Author author) {
        if (kind == Kind.DROP_WITH_KEYS) {
            requireKnownKeys(target);
            var keys = new ArrayList<Bytes>();
            var place = 0L;
            do {
                place = documents(writing.bucket(bucket), target.definition, place, keys);
            } while (place != 0);
            keys.stream()
                    .filter(key -> KeyDocument.isIndexed(writing, bucket, key, target.definition))
                    .forEach(key -> author.delete(writing, bucket, key));
        }
        for (var each : StoredIndex.all(writing.bucket(StoredIndex.BUCKET))) {
            if (each.isAlias()
                    && each.bucket().equals(bucket)
                    && StoredIndex.words(writing.read(each.key())).contains(target.place.name())) {
                remove(writing, each);
            }
        }
        remove(writing, target.place);
    }

    /// Refuses a deletion that could include keys which Redis keeps.
    void requireKnownKeys(Target target) {
        if (kind == Kind.DROP_WITH_KEYS && target.definition.skipsInitialScan()) {
            throw SearchException.invalid(
                    "The index has SKIPINITIALSCAN, so Redis would keep the keys that are older than it, and Minidote can't tell these from newer ones; use FT.DROPINDEX without DD, and delete the keys yourself");
        }
    }

    /// Adds the next keys of an index, and returns the place to continue at.
    static long documents(Bucket keys, Definition definition, long place, List<Bytes> found) {
        return keys.walk(
                place,
                500,
                definition::covers,
                (key, types) -> {
                    if (Source.isShown(definition, types)) {
                        found.add(key);
                    }
                });
    }

    /// The index with a name or alias.
    Optional<Target> find(Registers stored, Bytes called) {
        return Stream.concat(
                        Stream.of(called),
                        StoredIndex.words(stored.at(StoredIndex.alias(bucket, called))).stream())
                .map(each -> StoredIndex.index(bucket, each))
                .flatMap(place ->
                        Definition.in(stored.at(place))
                                .map(definition -> new Target(place, definition))
                                .stream())
                .findFirst();
    }

    private Target target(Registers stored, Bytes called, Author author) {
        // Clients compare both spellings.
        var target =
                find(stored, called)
                        .orElseThrow(() ->
                                new SearchException(
                                        SearchException.Reason.NO_INDEX,
                                        kind == Kind.ALTER
                                                ? "Unknown index name"
                                                : "Unknown Index name"));
        requireRights(target.definition, author);
        return target;
    }

    /// Checks the rights as [#apply] does, without a change.
    void requireRights(Registers stored, Author author) {
        if (kind == Kind.CREATE) {
            requireRights(Definition.parseNew(words), author);
            return;
        }
        Stream.concat(Stream.of(name), kind == Kind.ALTER ? Stream.empty() : words.stream())
                .flatMap(called -> find(stored, called).stream())
                .forEach(target -> requireRights(target.definition, author));
    }

    /// Whether it would create its name with another meaning than the present one.
    boolean contradicts(Target present) {
        return switch (kind) {
            case CREATE -> present.definition.hash() != Definition.parse(words).hash();
            case ADD_ALIAS -> !words.contains(present.place.name());
            case ALTER, DROP, DROP_WITH_KEYS, UPDATE_ALIAS, DELETE_ALIAS -> false;
        };
    }

    private static void requireRights(Definition definition, Author author) {
        if (!definition.prefixes().stream().allMatch(author::mayWrite)) {
            throw new SearchException(
                    SearchException.Reason.DENIED,
                    "changing an index needs the right to write all keys with its prefixes");
        }
    }

    private static void requireRoom(Writing writing, boolean isAlias, int most) {
        if (StoredIndex.all(writing.bucket(StoredIndex.BUCKET)).stream()
                        .filter(each -> each.isAlias() == isAlias)
                        .count()
                >= most) {
            throw SearchException.invalid(
                    "There are at most %s %s", most, isAlias ? "aliases" : "indexes");
        }
    }

    private static void put(Writing writing, StoredIndex place, List<Bytes> content) {
        var value = StoredIndex.value(content);
        if (place.name().length() + value.length() > LONGEST_DEFINITION) {
            throw SearchException.invalid("A definition has at most %s bytes", LONGEST_DEFINITION);
        }
        change(writing, place, new LastWriterWinsRegister.Operation.Assign(value));
    }

    private static void remove(Writing writing, StoredIndex place) {
        change(writing, place, new LastWriterWinsRegister.Operation.Reset());
    }

    private static void change(
            Writing writing, StoredIndex place, LastWriterWinsRegister.Operation operation) {
        if (writing.update(place.key(), operation) instanceof Prepared.Refused<?>(var why)) {
            throw new SearchException(SearchException.Reason.INVALID, why);
        }
    }
}
