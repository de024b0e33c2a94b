package io.minidote.doors.redis.script;

import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.RequestContext;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.pubsub.Invalidations;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.doors.redis.statistics.CommandStats;
import io.minidote.doors.redis.statistics.Monitors;

/// The components of a door that its scripts need.
public interface ScriptContext extends RequestContext {

    /// The door that a request came in by.
    static ScriptContext of(Request request) {
        return (ScriptContext) request.door();
    }

    RedisDoorOptions options();

    ScriptCache scripts();

    RunningScript runningScript();

    Monitors monitors();

    CommandStats commandStats();

    KeyEvents keyEvents();

    Invalidations invalidations();
}
