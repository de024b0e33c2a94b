/// Copies the data of Redis or Valkey into a running node.
///
/// [FileImport], [PsyncImport] and [ScanImport] read items from a source. They pass them to a
/// [Destination]: the [Loader] of a node, or a [DryRun]. [Switchover] ends an import that follows
/// its source.
///
/// Results that a replay may change are fetched from the source: those of `SORT … BY`, geographic
/// searches, sums of three or more sorted sets, scripts of Redis 6, `JSON.DEL`, `JSON.NUMPOWBY`,
/// and commands across slots.
///
/// The source may have extended a key. So an expired key stays in memory, hidden, until the source
/// deletes it or the import is a minute past its expiry.
///
/// If `--follow` has continued at a member that lacked imported writes, the switch compares all
/// keys. In Valkey's append-only file, `JSON.CLEAR` sets a whole sum of doubles to `0`, where
/// Valkey has `0.0`.
package io.minidote.migration.importing;
