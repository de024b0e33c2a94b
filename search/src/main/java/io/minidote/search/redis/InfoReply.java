package io.minidote.search.redis;

import static io.minidote.search.redis.SearchReplies.entry;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.search.index.IndexStatus;
import io.minidote.search.index.Searcher;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Language;
import io.minidote.search.schema.Words;
import io.minidote.search.service.Cursors;
import io.minidote.search.service.IndexCounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/// The reply of FT.INFO. Some clients read it by position, so it has all entries of Redis in their
/// order. Those about structures that only Redis has are 0.
final class InfoReply {

    private static final double MIB = 1 << 20;
    private static final String GC_STATS =
            "bytes_collected total_ms_run total_cycles average_cycle_time_ms last_run_time_ms"
                    + " gc_numeric_trees_missed gc_blocks_denied";

    private InfoReply() {}

    static Answer of(IndexStatus index, IndexCounts totals, int cursors) {
        var definition = index.definition();
        var counts = totals.counts();
        var all = new LinkedHashMap<String, Answer>();
        all.put("index_name", new Answer.Bulk(index.name()));
        all.put("index_options", Answer.bulks(definition.options()));
        all.put("index_definition", rule(definition));
        all.put("attributes", new Answer.Each<>(definition.attributes(), InfoReply::attribute));
        all.putAll(each("num_docs max_doc_id", Answer.number(counts.documents())));
        all.putAll(each("num_terms num_records", Answer.ZERO));
        all.putAll(zeros("inverted_sz_mb vector_index_sz_mb"));
        all.put("total_inverted_index_blocks", Answer.ZERO);
        all.putAll(zeros("offset_vectors_sz_mb doc_table_size_mb sortable_values_size_mb"));
        all.putAll(zeros("key_table_size_mb tag_overhead_sz_mb text_overhead_sz_mb"));
        all.put("total_index_memory_sz_mb", new Answer.Real(index.bytes() / MIB));
        all.putAll(zeros("geoshapes_sz_mb records_per_doc_avg bytes_per_record_avg"));
        all.putAll(zeros("offsets_per_term_avg offset_bits_per_record_avg"));
        all.put("hash_indexing_failures", Answer.number(counts.failures()));
        all.putAll(zeros("total_indexing_time"));
        all.put("indexing", Answer.number(totals.progress() < 1 ? 1 : 0));
        all.put("percent_indexed", new Answer.Real(totals.progress()));
        all.put("number_of_uses", Answer.number(index.searches()));
        all.put("cleaning", Answer.ZERO);
        all.put("gc_stats", pairs(zeros(GC_STATS)));
        all.put("cursor_stats", cursors(cursors));
        if (definition.hasOwnStopWords()) {
            all.put(
                    "stopwords_list",
                    Answer.bulks(definition.stopWords().stream().sorted().toList()));
        }
        all.put(
                "dialect_stats",
                pairs(each("dialect_1 dialect_2 dialect_3 dialect_4", Answer.ZERO)));
        all.put("Index Errors", errors(index, counts));
        all.put("field statistics", Answer.NOTHING);
        all.put("backlog", Answer.number(index.backlog()));
        all.put("merging", Answer.number(index.isMerging() ? 1 : 0));
        return pairs(all);
    }

    private static Answer cursors(int open) {
        var all = each("global_idle global_total", Answer.number(open));
        all.put("index_capacity", Answer.number(Cursors.MOST));
        all.put("index_total", Answer.number(open));
        return pairs(all);
    }

    private static Answer errors(IndexStatus index, Searcher.Counts counts) {
        var all = new LinkedHashMap<String, Answer>();
        all.put("indexing failures", Answer.number(counts.failures()));
        all.put("last indexing error", orNone(counts.error()));
        all.put("last indexing error key", orNone(counts.failedKey()));
        all.put("background indexing status", Answer.bulk(status(index)));
        return pairs(all);
    }

    private static Answer pairs(Map<String, Answer> all) {
        return new Answer.Pairs(
                all.entrySet().stream()
                        .map(each -> entry(each.getKey(), each.getValue()))
                        .toList());
    }

    private static Map<String, Answer> each(String names, Answer value) {
        var all = new LinkedHashMap<String, Answer>();
        Stream.of(names.split(" ")).forEach(name -> all.put(name, value));
        return all;
    }

    private static Map<String, Answer> zeros(String names) {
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
