/// Joins, leaves, removals and folds, and the return of a forgotten node. Start reading at
/// [Members].
package io.minidote.server.members;
