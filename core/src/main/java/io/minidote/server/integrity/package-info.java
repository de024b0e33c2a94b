/// The defences against copied disks, false histories and faulty members, and the comparison of the
/// members' data.
///
/// Start reading at [IdentityCheck] for this replica, and at [FaultHandler] for its peers.
package io.minidote.server.integrity;
