package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;

/// A parsed expression of APPLY or FILTER.
@FunctionalInterface
interface Expression {

    /// @throws SearchException if a value is missing or has the wrong type
    Value on(Row row, SearchBudget budget);

    record Property(Bytes name) implements Expression {
        @Override
        public Value on(Row row, SearchBudget budget) {
            var value = row.fields().get(name);
            if (value == null) {
                throw SearchException.invalid(
                        "Could not find the value for a parameter name, consider using EXISTS if applicable for %s",
                        name);
            }
            return value;
        }
    }
}
