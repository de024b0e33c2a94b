package io.minidote.search.query;

import java.util.List;

/// Some rows of a result.
///
/// @param total the number of all matches or groups
public record Page(long total, List<Row> rows) {

    public Page slice(int offset, int count) {
        return new Page(
                total,
                rows.subList(
                        Math.min(offset, rows.size()),
                        (int) Math.min((long) offset + count, rows.size())));
    }
}
