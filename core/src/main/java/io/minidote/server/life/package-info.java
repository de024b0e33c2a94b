/// The life of a node: its stages, the work that each permits, its endings and its starts.
///
/// Start reading at [io.minidote.server.life.Life], and at the table in
/// [io.minidote.server.life.Work].
package io.minidote.server.life;
