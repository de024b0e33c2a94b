package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.Programs.Program;
import io.minidote.benchmark.system.Yjs;
import io.minidote.benchmark.texts.Trace;
import io.minidote.benchmark.texts.Typing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A text that people wrote, typed again character by character: into the type `sequence` and into
/// yjs, and by the Java API into a node.
///
/// @param file a [Trace]
public record Texts(Path file) implements Measurement {

    public static final Yjs YJS = new Yjs();

    private static final List<Quantity> TYPED =
            List.of(
                    quantity("typed", "ms"),
                    quantity("heard by others", "ms"),
                    quantity("all updates", "bytes"),
                    quantity("in memory", "bytes"),
                    quantity("written", "bytes"),
                    quantity("read again", "ms"));
    private static final List<Quantity> SERVED =
            List.of(quantity("by the Java API", "ms"), quantity("snapshot", "bytes"));

    private static Quantity quantity(String work, String unit) {
        return new Quantity(work, unit, Map.of());
    }

    /// That of the trace.
    @Override
    public String name() {
        return file.getFileName().toString().replace(Trace.SUFFIX, "");
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var trace = Trace.read(file);
        bench.say(
                "%s, %,d characters come and go, written by %d",
                name(), trace.operations(), trace.authors());
        var warmUp = bench.scale() == Scale.QUICK ? Duration.ZERO : bench.scale().warmUp();
        var yjs = start(bench);
        try {
            var systems = new ArrayList<Named>(List.of(new Minidote()));
            yjs.ifPresent(_ -> systems.add(YJS));
            var rows =
                    new ArrayList<>(
                            bench.takeTurns(
                                    this,
                                    TYPED,
                                    warmUp,
                                    systems,
                                    system -> {
                                        bench.say("%s, %s begins", name(), system.name());
                                        return system == YJS
                                                ? type(yjs.orElseThrow())
                                                : Typing.type(trace);
                                    }));
            if (trace.authors() == 1) {
                rows.addAll(
                        bench.takeTurns(
                                this,
                                SERVED,
                                warmUp,
                                List.of(new Minidote()),
                                _ -> {
                                    bench.say("%s, a node begins", name());
                                    return Typing.serve(trace, bench.freshFolder());
                                }));
            }
            return rows;
        } finally {
            yjs.ifPresent(Program::close);
        }
    }

    private static Optional<Program> start(Workbench bench)
            throws IOException, InterruptedException {
        var folder = bench.freshFolder();
        try {
            return Optional.of(YJS.start(folder));
        } catch (IOException missing) {
            bench.leaveOut(YJS.name(), String.valueOf(missing.getMessage()));
            return Optional.empty();
        }
    }

    private List<Double> type(Program yjs) throws IOException {
        yjs.tell(file.toString());
        return yjs.answer("typed").stream().skip(1).map(Double::parseDouble).toList();
    }
}
