/// Clients that send requests by Redis or Java, and record requests and replies as a history.
///
/// Start reading at [io.minidote.torture.client.Client].
package io.minidote.torture.client;
