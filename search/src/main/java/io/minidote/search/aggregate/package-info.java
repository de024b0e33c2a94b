/// FT.AGGREGATE: a pipeline of steps on rows, with expressions and reducers. Start reading at
/// [io.minidote.search.aggregate.Aggregation].
package io.minidote.search.aggregate;
