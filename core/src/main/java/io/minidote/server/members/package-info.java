/// Joins, leaves, removals and folds, and the return of a forgotten node. Start reading at
/// [Members].
@NullMarked
package io.minidote.server.members;

import org.jspecify.annotations.NullMarked;
