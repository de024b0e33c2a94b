package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import java.util.ArrayList;
import java.util.List;

/// The fields that results get.
///
/// @param columns these, in this order. One may name a distance
/// @param loadsAll whether the other fields of the document follow
public record Projection(List<Column> columns, boolean loadsAll) {

    public static final Projection NOTHING = new Projection(List.of(), false);

    private static final int MOST_WORDS = 4_096;

    /// Reads the list of RETURN or LOAD.
    public static List<Column> columns(Definition definition, String option, List<Bytes> words) {
        if (words.size() > MOST_WORDS) {
            throw SearchException.invalid("%s takes at most %s arguments", option, MOST_WORDS);
        }
        var columns = new ArrayList<Column>();
        for (var in = new Arguments(words); in.hasNext(); ) {
            var source = option.equals("LOAD") ? property(in.word(option)) : in.word(option);
            columns.add(Column.of(definition, source, in.take("AS") ? in.word("AS") : source));
        }
        return columns;
    }

    /// A name without its `@`.
    public static Bytes property(Bytes word) {
        return word.length() > 0 && word.at(0) == '@' ? word.slice(1, word.length()) : word;
    }
}
