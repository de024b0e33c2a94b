/// The feeds, routes and state transfers to and from the peers.
///
/// [Exchange] owns them, and others read [Transfers].
package io.minidote.server.exchange;
