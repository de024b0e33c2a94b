/// Lua 5.1 with the libraries that Redis 7 gives its scripts.
///
/// A [io.minidote.lua.Chunk] is a parsed script: a tree of nodes that never changes, so all threads
/// share it. A [io.minidote.lua.LuaRun] executes one, with its own globals and its own limits on
/// steps, memory and depth. The shared libraries are read-only, so nothing of a run stays behind.
///
/// Results equal those of Redis, to the order in which `pairs` walks a table and the digits of a
/// number. [io.minidote.lua.LuaTable] and [io.minidote.lua.Pattern] therefore follow the algorithms
/// of Lua's own implementation (MIT licence, Lua.org, PUC-Rio).
///
/// Values are Java objects: [io.minidote.lua.Nil], [Boolean], [Double],
/// [io.minidote.lua.LuaString], [io.minidote.lua.LuaTable], [io.minidote.lua.LuaFunction] and
/// [io.minidote.lua.Coroutine].
///
/// Start reading at [io.minidote.lua.LuaRun].
package io.minidote.lua;
