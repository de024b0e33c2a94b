package io.minidote.link;

/// How a node uses the line to each peer.
///
/// @param maxRate `peer.max-rate`: the most that it sends to one peer, after compression
public record LineOptions(Compression compression, Bandwidth maxRate) {

    public static final LineOptions USUAL = new LineOptions(Compression.AUTO, Bandwidth.UNLIMITED);

    /// The values of `peer.compression`.
    public enum Compression {
        /// For distant peers, and on slow or limited lines; never under TLS.
        AUTO,

        /// For all peers that accept it.
        ON,

        /// In neither direction.
        OFF
    }
}
