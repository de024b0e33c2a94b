package io.minidote.doors.redis.types;

/// A type that a server has only with a module. A follower without the module does not get it.
public interface ModuleType {

    /// A command of the module that only reads the key in its one argument.
    String probe();
}
