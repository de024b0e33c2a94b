package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.index.Visibility;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.SearchRequest;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Words;
import io.minidote.state.StoredIndex;
import java.util.List;

/// A request that reads an index.
///
/// @param index its name, or an alias
/// @param words those after the name
/// @param token the client's clocks at other shards; may be empty
public record Lookup(
        Kind kind,
        StoredIndex index,
        List<Bytes> words,
        Visibility user,
        SearchCaller caller,
        String token) {

    public enum Kind {
        SEARCH,
        AGGREGATE,
        TAGVALS,
        INFO;

        /// The command to which the user needs the right.
        public String command() {
            return "ft." + Words.lower(name());
        }
    }

    Lookup limitedTo(Visibility keys) {
        return new Lookup(kind, index, words, keys, caller, token);
    }

    /// @throws SearchException if the words are wrong
    Plan plan(Definition definition, SearchBudget budget) {
        return switch (kind) {
            case SEARCH -> new Plan.Find(new SearchRequest(definition, words, budget));
            case AGGREGATE -> new Plan.Aggregate(new Aggregation(definition, words, budget));
            case INFO -> new Plan.Count();
            case TAGVALS -> {
                var field = definition.attribute(new Arguments(words).word("FT.TAGVALS"));
                if (field == null || field.type() != Attribute.Type.TAG) {
                    throw SearchException.invalid(
                            field == null ? "No such field" : "Not a tag field");
                }
                yield new Plan.Tags(field);
            }
        };
    }
}
