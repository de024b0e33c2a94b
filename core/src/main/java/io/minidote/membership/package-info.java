/// The members of a cluster, as data that transactions change.
///
/// Everything here decides from values alone: the package sends and stores nothing, so each rule
/// can be tested with a few lines of history. The package `server.members` decides the next steps.
///
/// Start reading at [io.minidote.membership.Membership].
package io.minidote.membership;
