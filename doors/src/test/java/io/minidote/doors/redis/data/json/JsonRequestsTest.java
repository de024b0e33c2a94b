package io.minidote.doors.redis.data.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.budget.Claim;
import io.minidote.budget.HeapFull;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.doors.heap.Charges;
import io.minidote.json.JsonText;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class JsonRequestsTest {

    /// The free heap stays at 8 MiB, so each single portion of matches fits.
    @Test
    void moreMatchesNeedMoreFreeHeap() {
        var root = JsonText.of("[" + "7,".repeat(400_000) + "7]").value();
        var few = JsonPath.parse(Bytes.of("$[:20000]"));
        var many = JsonPath.parse(Bytes.of("$[*]"));
        var used = new AtomicLong();
        var memory = new MemoryBudget(new PlainHeap(256L << 20, used::get, () -> {}));
        used.set(memory.free(Claim.REQUEST) - (8 << 20));
        var usual = Charges.budget();
        Charges.use(memory);
        try {
            assertThat(few.select(root, JsonRequests.budget())).hasSize(20_000);
            assertThatThrownBy(() -> many.select(root, JsonRequests.budget()))
                    .isInstanceOf(HeapFull.class);
        } finally {
            Charges.use(usual);
        }
    }
}
