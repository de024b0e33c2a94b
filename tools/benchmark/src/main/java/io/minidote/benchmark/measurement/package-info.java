/// One class per measurement.
///
/// Start reading at [io.minidote.benchmark.measurement.Measurement].
package io.minidote.benchmark.measurement;
