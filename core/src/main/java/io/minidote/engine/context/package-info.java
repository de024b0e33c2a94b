/// The state that the handlers of one replica share. It knows none of them.
///
/// [io.minidote.engine.context.Outbox] keeps the one rule of order: an action leaves only when all
/// that it could have seen is on disk.
package io.minidote.engine.context;
