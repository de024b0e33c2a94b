/// Opens the Redis port and the HTTP port as the settings describe them, for `minidote serve` and
/// for programs that embed a node.
package io.minidote.ports;
