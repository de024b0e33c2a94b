/// Sample loads that prepare the JVM of a node for its first clients.
///
/// Code that collects a profile runs at a fraction of its speed. So `prepare-start` puts a load on
/// three nodes, and the start cache keeps their profiles. A node then runs that code without
/// profiling it, and optimises only its hot part. The rehearsal itself never optimises, because an
/// idle node would repeat all of that work.
///
/// The packages that work on data are left out. The cache loses the profiles of calls to lambdas,
/// so code that is compiled from it would stay slower for good.
package io.minidote.cli.warmup;
