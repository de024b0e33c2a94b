/// Saves the data of a cluster in a [BackupFile], and restores it.
///
/// Start reading at [BackupCommand] and [RestoreCommand].
///
/// A restore builds each JSON document, and the groups of each stream, to measure them. `--flush`
/// over a `counter_b` lists all such keys of the backup in memory.
package io.minidote.migration.backup;
