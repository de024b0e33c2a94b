/// The status of a node, as text for people and as JSON for programs. The reports are made from
/// values. Start reading at [io.minidote.node.report.StatusReport].
package io.minidote.node.report;
