/// A replica as a function: inputs in, actions out.
///
/// [io.minidote.engine.Replica] hands each input to its handler. There is no thread, file, socket,
/// clock or chance: the same inputs always give the same actions.
package io.minidote.engine;
