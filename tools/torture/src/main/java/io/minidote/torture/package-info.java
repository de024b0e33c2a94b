/// Runs a cluster of real processes under real faults, and judges the history of its clients.
///
/// A [io.minidote.torture.fault.Schedule] plans the faults from a seed. The
/// [io.minidote.torture.fault.Nemesis] carries them out, while [io.minidote.torture.client.Client]s
/// send requests and record the replies. At the end all faults are repaired, the nodes must agree,
/// and a judge that shares no code with the database checks the history.
///
/// A fault that this machine cannot produce is left out, and the report gives the reason.
///
/// Start reading at [io.minidote.torture.Torture].
package io.minidote.torture;
