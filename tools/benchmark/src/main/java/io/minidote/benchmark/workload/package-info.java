/// The requests that measurements send: everyday workloads, data sets, and a step for each data
/// command.
package io.minidote.benchmark.workload;
