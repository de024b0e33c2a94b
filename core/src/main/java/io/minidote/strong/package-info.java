/// Strong keys: a consensus group orders their writes, and is an origin of its own in the clocks.
///
/// A replica sends its requests to the leader. The leader runs all that wait, and proposes their
/// transactions and answers as one entry. A committed entry counts only if it was made on the
/// result of all earlier ones. So leaders and timers affect only speed.
///
/// Start reading at [io.minidote.strong.Participant].
package io.minidote.strong;
