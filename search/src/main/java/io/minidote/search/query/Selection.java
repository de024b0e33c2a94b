package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Words;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The documents that a request is about.
///
/// @param distances those that results show, with that of `nearest` first
public record Selection(
        Clause clause,
        Clause.@Nullable Nearest nearest,
        List<Clause.Distance> distances,
        QueryOptions options) {

    private static final int LONGEST = 1 << 20;

    /// @throws SearchException with the position of the mistake
    public static Selection parse(Bytes query, QueryOptions options, SearchBudget budget) {
        if (query.length() > LONGEST) {
            throw SearchException.invalid(
                    "Syntax error at offset %s: a query has at most that many bytes", LONGEST);
        }
        return new QueryParser(Words.text(query), options, budget).parse();
    }

    /// The index of a name in [#distances]; -1 if it is none of them.
    public int distance(Bytes name) {
        return distances.stream().map(Clause.Distance::name).toList().indexOf(name);
    }
}
