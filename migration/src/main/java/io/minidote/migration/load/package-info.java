/// The parts that restore and import share to load data into a cluster.
///
/// [Capacity] has the limits of a request, and [Window] sends requests ahead of their replies.
/// [NeededRoom] estimates the data and compares it with the [Room] of a node.
package io.minidote.migration.load;
