package io.minidote.doors.redis.types;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.ingest.ValueDigest;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonPrinter;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// A full node has no room for the copies of a large document.
@Isolated
class LargeDocumentCopiesTest {

    private static final ReplicaId SELF = new ReplicaId("a", 1);
    private static final String LONG = "v".repeat(2 << 20);
    private static final String FORM =
            "{\"s\":\"%s\",\"n\":%d,\"a\":[{\"z\":1,\"\\\"\":\"%s\"},2]}";

    private final String text = FORM.formatted(LONG + "xy", 1009, LONG);
    private VectorClock clock = VectorClock.EMPTY;
    private JsonDocument document = JsonDocument.EMPTY;

    /// It has a stable append, an unstable one, and a number whose length has changed.
    @BeforeEach
    void editDocument() {
        var string = JsonPlace.ROOT.member(Bytes.of("s"));
        update(
                new JsonOperation.Assign(
                        JsonPlace.ROOT, JsonText.of(FORM.formatted(LONG, 9, LONG))));
        update(new JsonOperation.Append(string, JsonText.of("\"x\"")));
        document = document.stabilize(clock);
        update(new JsonOperation.Append(string, JsonText.of("\"y\"")));
        update(
                new JsonOperation.Calculate(
                        JsonPlace.ROOT.member(Bytes.of("n")), Arithmetic.ADD, 1000L));
    }

    private void update(JsonOperation operation) {
        var dot = new Dot(SELF, clock.get(SELF) + 1);
        if (document.prepare(operation, SELF) instanceof Prepared.Effect<JsonEffect>(var effect)) {
            document = document.apply(effect, new Stamp(dot, dot, clock, HybridTime.ZERO));
            clock = clock.with(dot);
        }
    }

    /// The allocated bytes of the second run, in lengths of the text.
    private double copies(Runnable work) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.run();
        var before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return (threads.getCurrentThreadAllocatedBytes() - before) / (double) text.length();
    }

    /// The chunks of the output are one copy.
    private String streamed(Consumer<Output> writes) {
        assertThat(copies(() -> writes.accept(new Output(_ -> {})))).isLessThan(1.2);
        var all = new ByteArrayOutputStream();
        var out = new Output(all::writeBytes);
        writes.accept(out);
        out.flush();
        return all.toString(StandardCharsets.ISO_8859_1).replace(text, "TEXT");
    }

    @Test
    void textIsOneCopy() {
        assertThat(document.value()).isEqualTo(Bytes.of(text));
        assertThat(copies(document::value)).isLessThan(1.2);
    }

    @Test
    void exportNeedsNoCopy() {
        assertThat(
                        streamed(out ->
                                JsonKeys.KIND.writeRdb(
                                        document,
                                        new RdbOutput(
                                                out, RdbOutput.Dialect.ANY, Omissions.IGNORED))))
                .contains((char) (text.length() & 0xff) + "TEXT");
    }

    @Test
    void followerNeedsNoCopy() {
        assertThat(
                        streamed(out ->
                                JsonKeys.KIND.create(
                                        document, new KeyCommands(out, Omissions.IGNORED, false))))
                .endsWith("$%d\r\nTEXT\r\n".formatted(text.length()));
    }

    @Test
    void documentIsReplacedIfItsComparisonHasNoRoom() {
        var usual = Charges.budget();
        Charges.use(new MemoryBudget(new PlainHeap(text.length(), () -> 0, () -> {})));
        try {
            assertThat(
                            streamed(out ->
                                    JsonDifference.write(
                                            document.root(),
                                            document.root(),
                                            new KeyCommands(out, Omissions.IGNORED, false))))
                    .contains("JSON.SET", "TEXT");
        } finally {
            Charges.use(usual);
        }
    }

    @Test
    void checksumNeedsNoCopy() {
        assertThat(copies(() -> new ValueDigest(0).add(JsonDocument.TYPE, document)))
                .isLessThan(0.2);
        assertThat(sorted(document.root())).isEqualTo(sorted(JsonText.of(text).value()));
    }

    private static Bytes sorted(JsonValue value) {
        return ByteWriter.collect(value.length(), out -> JsonPrinter.writeSorted(value, out));
    }
}
