/// Who has what: the counted reports of the members, and the stable clock.
///
/// [Knowledge] owns them, and others read [Known]. The package `reports` has the messages.
package io.minidote.server.knowledge;
