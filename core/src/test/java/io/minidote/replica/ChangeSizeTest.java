package io.minidote.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeSizeTest {

    @Test
    void bulkAddIsChargedLessThanAnOrdinaryOne() {
        var members =
                IntStream.range(0, 100)
                        .mapToObj(i -> new ScoredSet.Scored(i, Bytes.of(i)))
                        .toList();
        var bulk = ScoredSet.Operation.Add.of(members);
        var ordinary = new ScoredSet.Operation.Add(Map.copyOf(bulk.scores()));
        var listed = ChangeSize.ofOperation(ordinary).heap();

        assertThat(ChangeSize.ofOperation(bulk).heap()).isLessThan(listed / 2);
    }
}
