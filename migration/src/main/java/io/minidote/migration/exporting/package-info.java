/// Gives the data of a cluster to Redis or Valkey: as an RDB file, or by a switch to a follower.
///
/// Start reading at [ExportCommand].
package io.minidote.migration.exporting;
