/// The steps of a move to another database.
///
/// Start reading at [io.minidote.move.MoveStep].
package io.minidote.move;
