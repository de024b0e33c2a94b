/// The data of a node on disk: the operation log, snapshots, and the directory that contains them.
///
/// ```
///  append ─► group ─► write ─► sync ─► persisted        replay ◄─ groups ◄─ segment ◄─ segment
/// ```
///
/// The log consists of preallocated segments, and a segment of _groups_: frames that were written
/// and synced together. Each group contains the position that was known to be synced when it was
/// written, and so does a mark that follows each sync. That number distinguishes a crash from
/// damage. Anything that a crash can tear lies after all these positions, and is removed. Anything
/// broken before one of them was once complete on disk, so the log refuses to open, and names the
/// place.
///
/// The merge of another replica's state leaves a gap in the log: it continues in a new segment,
/// whose header names the complete frames, and the snapshot of the merged state has the rest.
///
/// [io.minidote.storage.Retention] decides which old segments and snapshots may be deleted. The
/// remaining ones are enough for [io.minidote.storage.TimeTravel] to read earlier moments.
///
/// All [io.minidote.storage.OperationLog#persisted] frames are restored after a crash, in order,
/// and removed ones never return. That relies on the disk to keep what it has synced, and on a
/// single process that writes, which [io.minidote.storage.DataDirectory] ensures. Only the core
/// knows the content of a frame.
///
/// All access to the disk goes through [io.minidote.storage.Disk], so tests can replace it by a
/// simulated disk that loses unsynced data.
///
/// Start reading at [io.minidote.storage.OperationLog]; the bytes are in
/// docs/contributing/formats.md.
package io.minidote.storage;
