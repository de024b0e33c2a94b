package io.minidote.search.redis;

import static io.minidote.search.redis.SearchReplies.entry;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.search.index.IndexStatus;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Language;
import io.minidote.search.schema.Words;
import io.minidote.search.service.Cursors;
import io.minidote.search.service.IndexCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The reply of FT.INFO. Some clients read it by position, so it has all entries of Redis in their
/// order. Those about structures that only Redis has are 0.
final class InfoReply {

    private static final double MIB = 1 << 20;

    private InfoReply() {}

    static Answer of(IndexStatus index, IndexCounts totals, int cursors) {
        var definition = index.definition();
        var counts = totals.counts();
        var all = new ArrayList<Map.Entry<Answer, Answer>>();
        all.add(entry("index_name", new Answer.Bulk(index.name())));
        all.add(entry("index_options", Answer.bulks(definition.options())));
        all.add(entry("index_definition", rule(definition)));
        all.add(
                entry(
                        "attributes",
                        new Answer.Each<>(definition.attributes(), InfoReply::attribute)));
        all.addAll(each("num_docs max_doc_id", Answer.number(counts.documents())));
        all.addAll(each("num_terms num_records", Answer.ZERO));
        all.addAll(zeros("inverted_sz_mb vector_index_sz_mb"));
        all.add(entry("total_inverted_index_blocks", Answer.ZERO));
        all.addAll(zeros("offset_vectors_sz_mb doc_table_size_mb sortable_values_size_mb"));
        all.addAll(zeros("key_table_size_mb tag_overhead_sz_mb text_overhead_sz_mb"));
        all.add(entry("total_index_memory_sz_mb", new Answer.Real(index.bytes() / MIB)));
        all.addAll(zeros("geoshapes_sz_mb records_per_doc_avg bytes_per_record_avg"));
        all.addAll(zeros("offsets_per_term_avg offset_bits_per_record_avg"));
        all.add(entry("hash_indexing_failures", Answer.number(counts.failures())));
        all.addAll(zeros("total_indexing_time"));
        all.add(entry("indexing", Answer.number(totals.progress() < 1 ? 1 : 0)));
        all.add(entry("percent_indexed", new Answer.Real(totals.progress())));
        all.add(entry("number_of_uses", Answer.number(index.searches())));
        all.add(entry("cleaning", Answer.ZERO));
        all.add(
                entry(
                        "gc_stats",
                        new Answer.Pairs(
                                zeros(
                                        "bytes_collected total_ms_run total_cycles average_cycle_time_ms"
                                                + " last_run_time_ms gc_numeric_trees_missed gc_blocks_denied"))));
        var open = Answer.number(cursors);
        all.add(
                entry(
                        "cursor_stats",
                        new Answer.Pairs(
                                List.of(
                                        entry("global_idle", open),
                                        entry("global_total", open),
                                        entry("index_capacity", Answer.number(Cursors.MOST)),
                                        entry("index_total", open)))));
        if (definition.hasOwnStopWords()) {
            all.add(
                    entry(
                            "stopwords_list",
                            Answer.bulks(definition.stopWords().stream().sorted().toList())));
        }
        all.add(
                entry(
                        "dialect_stats",
                        new Answer.Pairs(
                                each("dialect_1 dialect_2 dialect_3 dialect_4", Answer.ZERO))));
        all.add(
                entry(
                        "Index Errors",
                        new Answer.Pairs(
                                List.of(
                                        entry(
                                                "indexing failures",
                                                Answer.number(counts.failures())),
                                        entry("last indexing error", orNone(counts.error())),
                                        entry(
                                                "last indexing error key",
                                                orNone(counts.failedKey())),
                                        entry(
                                                "background indexing status",
                                                Answer.bulk(status(index)))))));
        all.add(entry("field statistics", Answer.NOTHING));
        all.add(entry("backlog", Answer.number(index.backlog())));
        all.add(entry("merging", Answer.number(index.isMerging() ? 1 : 0)));
        return new Answer.Pairs(all);
    }

    private static List<Map.Entry<Answer, Answer>> each(String names, Answer value) {
        return Stream.of(names.split(" ")).map(name -> entry(name, value)).toList();
    }

    private static List<Map.Entry<Answer, Answer>> zeros(String names) {
        return each(names, new Answer.Real(0));
    }

    private static String status(IndexStatus index) {
        if (!index.trouble().isEmpty()) {
            return index.trouble();
        }
        return index.withoutGraph() == 0
                ? "OK"
                : "%d vectors are searched exactly, because their graph does not fit into search.memory or the free memory; add memory, or lower M"
                        .formatted(index.withoutGraph());
    }

    private static Answer orNone(Bytes text) {
        return text.length() == 0 ? Answer.bulk("N/A") : new Answer.Bulk(text);
    }

    private static Answer rule(Definition definition) {
        var rule = new ArrayList<Map.Entry<Answer, Answer>>();
        rule.add(entry("key_type", new Answer.Status(definition.isJson() ? "JSON" : "HASH")));
        rule.add(entry("prefixes", new Answer.Many(Answer.bytes(definition.prefixes()))));
        if (definition.language() != Language.ENGLISH) {
            rule.add(
                    entry(
                            "default_language",
                            new Answer.Status(Words.lower(definition.language().name()))));
        }
        if (definition.languageField() != null) {
            rule.add(entry("language_field", new Answer.Bulk(definition.languageField())));
        }
        rule.add(entry("default_score", new Answer.Real(definition.score())));
        if (definition.scoreField() != null) {
            rule.add(entry("score_field", new Answer.Bulk(definition.scoreField())));
        }
        return new Answer.Pairs(rule);
    }

    private static Answer attribute(Attribute field) {
        var pairs = new ArrayList<Map.Entry<Answer, Answer>>();
        pairs.add(entry("identifier", new Answer.Bulk(field.identifier())));
        pairs.add(entry("attribute", new Answer.Bulk(field.name())));
        pairs.add(entry("type", word(field.type())));
        switch (field.type()) {
            case TEXT -> pairs.add(entry("WEIGHT", new Answer.Real(field.weight())));
            case TAG -> pairs.add(entry("SEPARATOR", Answer.bulk(field.separator())));
            case VECTOR -> {
                var space = field.space();
                pairs.add(
                        entry("algorithm", new Answer.Status(space.hasGraph() ? "HNSW" : "FLAT")));
                pairs.add(entry("data_type", word(space.element())));
                pairs.add(entry("dim", Answer.number(space.dimensions())));
                pairs.add(entry("distance_metric", word(space.metric())));
                if (space.hasGraph()) {
                    pairs.add(entry("M", Answer.number(space.links())));
                    pairs.add(entry("ef_construction", Answer.number(space.efConstruction())));
                }
            }
            case NUMERIC, GEO -> {}
        }
        var flags = field.flags().stream().map(InfoReply::word).toList();
        var flat =
                Stream.concat(
                                pairs.stream()
                                        .flatMap(pair -> Stream.of(pair.getKey(), pair.getValue())),
                                flags.stream())
                        .toList();
        pairs.add(entry("flags", new Answer.Many(flags)));
        return new Answer.ByProtocol(new Answer.Many(flat), new Answer.Pairs(pairs));
    }

    private static Answer word(Enum<?> value) {
        return new Answer.Status(value.name());
    }
}
