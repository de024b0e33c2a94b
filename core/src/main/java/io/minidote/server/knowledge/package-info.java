/// Who has what: the counted reports of the members, and the stable clock.
///
/// [Knowledge] owns them, and others read [Known]. The package `reports` has the messages.
@NullMarked
package io.minidote.server.knowledge;

import org.jspecify.annotations.NullMarked;
