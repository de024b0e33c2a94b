/// Copies the data of Redis or Valkey into a running node.
///
/// [FileImport], [PsyncImport] and [ScanImport] read items from a source. They pass them to a
/// [Destination]: the [Loader] of a node, or a [DryRun]. [Switchover] ends an import that follows
/// its source.
package io.minidote.migration.importing;
