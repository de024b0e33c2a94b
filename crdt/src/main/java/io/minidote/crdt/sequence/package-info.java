/// The inside of lists and texts: the order of their elements, and their form in memory.
///
/// - Elements with consecutive names form runs. One counted B-tree has the runs, and another the
///   bytes of the visible elements. Reads need no run. A list of up to 32 runs and 512 bytes lies
///   in its record, as one leaf of each.
/// - The latest changes of a longer list wait beside the trees: pushes at one end in `PushedRuns`,
///   and adjacent removed elements in `GappedRuns`. They enter the trees together, at the latest in
///   the next sweep. No format and no digest shows this.
/// - Each node has the bounds of its names and unstable dots. A search for a name begins at the
///   last change and at both ends. Nodes get filters of their names only if that fails.
/// - Packing compresses the leaves of removed elements without loss. Snapshots and transferred
///   states have them uncompressed.
/// - A large removal names the ends of its range. It marks whole branches, which are dropped unread
///   when it is stable.
/// - A moved element keeps its name and gets a new place. So concurrent assignments still find it,
///   and two concurrent moves leave it once.
/// - A copy needs no bulk effect: one insert has all elements in an array, which is copied from and
///   to whole leaves.
///
/// The order of two concurrent inserts may depend on the metadata that their origins had dropped.
/// All replicas agree on one order.
package io.minidote.crdt.sequence;
