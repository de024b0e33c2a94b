/// The state of one client: its bytes, its session and the order of its replies.
///
/// Start reading at [io.minidote.doors.redis.client.Client]. All clients of a door share one
/// [io.minidote.doors.redis.client.DoorContext].
package io.minidote.doors.redis.client;
