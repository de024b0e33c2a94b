/// The server: a replica as a function, with inputs in and actions out. There is no thread, file,
/// socket, clock or chance, so the same inputs always give the same actions.
///
/// [Replica] assembles the parts, which lie in the packages below, and hands each input to one of
/// them. A part keeps its state private. Others read it through an interface, and each class names
/// all that it uses in its constructor.
package io.minidote.server;
