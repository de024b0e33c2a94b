package io.minidote.benchmark.workload;

import io.minidote.benchmark.pairs.TypeSteps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The part of the measurements that a run makes.
///
/// @param workloads names of workloads, of data sets, of types for the pairs, and of groups or
///   commands of the sweep; empty for the usual ones
/// @param depths numbers of steps that a client sends at once; empty for the usual ones
/// @param programs the servers to compare with; empty for those on the PATH
/// @param roundTrip between sites
public record Choice(
        List<String> workloads, List<Integer> depths, List<String> programs, Duration roundTrip) {

    @Override
    public List<Integer> depths() {
        return depths(List.of(16, 1));
    }

    public List<Integer> depths(List<Integer> usual) {
        return depths.isEmpty() ? usual : depths;
    }

    /// The names among [#workloads] that no measurement has.
    public List<String> unknown() {
        var unknown = new ArrayList<>(workloads);
        unknown.removeAll(Stream.of(Workload.values()).map(Workload::toString).toList());
        unknown.removeAll(Stream.of(DataSet.values()).map(DataSet::toString).toList());
        unknown.removeAll(Stream.of(SearchPart.values()).map(SearchPart::toString).toList());
        unknown.removeAll(TypeSteps.all().stream().map(TypeSteps::name).toList());
        for (var group : SweepGroup.all()) {
            unknown.removeIf(group.name()::equals);
            unknown.removeAll(group.rows().stream().map(SweepGroup::command).toList());
        }
        return unknown;
    }

    public boolean has(String name) {
        return workloads.isEmpty() || workloads.contains(name);
    }

    public List<Workload> everyday() {
        return workloads.isEmpty() ? List.copyOf(Workload.USUAL) : among(Workload.values());
    }

    public <T> List<T> among(T[] all) {
        return Stream.of(all).filter(each -> has(each.toString())).toList();
    }
}
