package io.minidote.benchmark;

import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.workload.Choice;
import java.nio.file.Path;
import java.util.List;

/// The options of a run.
///
/// @param pairs how often each system does each piece of work
/// @param scale the amount of work
/// @param only the names of the measurements to be made
/// @param folder gets the results, and has the systems' data meanwhile
/// @param pages get the results as well, between two marks
/// @param mark the word in those marks
/// @param build the version and commit that is measured
/// @param texts the traces of texts that are typed again
public record BenchOptions(
        int pairs,
        Scale scale,
        Choice choice,
        List<String> only,
        Path folder,
        List<Path> pages,
        String mark,
        String build,
        List<Path> texts) {

    public BenchOptions {
        only = List.copyOf(only);
        texts = List.copyOf(texts);
        pages = List.copyOf(pages);
    }
}
