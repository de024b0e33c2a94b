/// Strong keys: a consensus group orders their writes, and is an origin of its own in the clocks.
///
/// A replica sends its requests to the leader. The leader runs all that wait, and proposes their
/// transactions and answers as one entry. A committed entry counts only if it was made on the
/// result of all earlier ones. So leaders and timers affect only speed.
///
/// Start reading at [io.minidote.strong.Participant].
///
/// Each failed election extends the timeout of the next one, so a leader is also found at long
/// round trips. A member requests the group's transactions only if a connected leader has not
/// brought them within the usual wait. The leader's push to members without a vote has no window,
/// so an overloaded link can carry a transaction that the member has got elsewhere.
package io.minidote.strong;
