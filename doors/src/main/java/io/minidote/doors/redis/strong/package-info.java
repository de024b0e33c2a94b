/// Commands on strong keys, which run at the leader of the group.
///
/// [Placement] decides where a request runs. [Pipeline] keeps the order of one client's requests,
/// and [StrongWait] handles those that block. [Forwarded] and [LeaderReply] are the bytes between
/// the doors, and [Evaluation] runs a request at the leader. None of this is used while no key is
/// strong.
package io.minidote.doors.redis.strong;
