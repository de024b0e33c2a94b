/// Judges a run by the promises, and writes its report.
///
/// Start reading at [io.minidote.torture.verdict.Judge].
package io.minidote.torture.verdict;
