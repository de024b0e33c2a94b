/// Saves the data of a cluster in a [BackupFile], and restores it.
///
/// Start reading at [BackupCommand] and [RestoreCommand].
package io.minidote.migration.backup;
