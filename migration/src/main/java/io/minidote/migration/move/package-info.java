/// Moves a Minidote database to one with other shards, while clients write.
///
/// Start reading at [io.minidote.migration.move.DatabaseMove].
package io.minidote.migration.move;
