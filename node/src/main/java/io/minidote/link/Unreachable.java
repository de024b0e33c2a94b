package io.minidote.link;

/// An address at which connections between this node and a peer fail.
///
/// @param address the peer's, or this node's own if the peer does not connect to it
/// @param isRunning whether the peer has lately answered or called, so that the address is at fault
/// @param text a sentence with the address, the cause and the remedy
public record Unreachable(PeerAddress address, boolean isRunning, String text) {}
