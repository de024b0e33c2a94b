/// Figures, charts and pages of a benchmark run.
package io.minidote.benchmark.report;
