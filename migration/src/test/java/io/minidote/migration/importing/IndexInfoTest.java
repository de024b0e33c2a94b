package io.minidote.migration.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.client.Reply;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IndexInfoTest {

    @Test
    void theReplyBecomesADefinition() {
        var info =
                info(
                        list(
                                "identifier",
                                "$.t",
                                "attribute",
                                "t",
                                "type",
                                "TEXT",
                                "WEIGHT",
                                "2",
                                "SORTABLE",
                                "NOSTEM"),
                        list(
                                "identifier",
                                "$.g",
                                "attribute",
                                "UNF",
                                "type",
                                "TAG",
                                "SEPARATOR",
                                ""),
                        list(
                                "identifier",
                                "$.v",
                                "attribute",
                                "v",
                                "type",
                                "VECTOR",
                                "algorithm",
                                "FLAT",
                                "data_type",
                                "FLOAT32",
                                "dim",
                                new Reply.Number(3),
                                "distance_metric",
                                "L2"));
        assertThat(String.join(" ", IndexInfo.definition(info)))
                .isEqualTo(
                        "ON JSON PREFIX 2 a: b: SCORE 1 STOPWORDS 0 SCHEMA $.t AS t TEXT WEIGHT 2 NOSTEM SORTABLE"
                                + " $.g AS UNF TAG $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2");
    }

    @Test
    void aVectorWithoutItsParametersIsNotGuessed() {
        var info = info(list("identifier", "$.v", "attribute", "v", "type", "VECTOR"));
        assertThatThrownBy(() -> IndexInfo.definition(info))
                .isInstanceOf(Reply.UnexpectedReply.class);
    }

    private static Reply info(Object... fields) {
        return list(
                "index_definition",
                list("key_type", "JSON", "prefixes", list("a:", "b:"), "default_score", "1"),
                "attributes",
                list(fields),
                "stopwords_list",
                list());
    }

    private static Reply list(Object... parts) {
        return new Reply.Many(
                Stream.of(parts)
                        .map(part ->
                                part instanceof Reply reply
                                        ? reply
                                        : new Reply.Text(part.toString()))
                        .toList());
    }
}
