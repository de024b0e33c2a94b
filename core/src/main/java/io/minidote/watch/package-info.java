/// Remembers recent changes and reports them to watches, listeners and waiting updates.
///
/// Start reading at [io.minidote.watch.Watches].
///
/// A watch resumes by clock: it is told the changes that its clock lacks, or gets a _gap_. Events
/// carry no values, because a read that covers the event's clock sees no less. A full queue ends
/// the watch, and the next one continues from the last clock.
package io.minidote.watch;
