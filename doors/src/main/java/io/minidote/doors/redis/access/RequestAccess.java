package io.minidote.doors.redis.access;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.ChannelUse;
import io.minidote.doors.users.StarterData;
import io.minidote.doors.users.Users;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.List;

/// The keys and channels that a request uses, and how: what the rights of its user are about.
public record RequestAccess(Command asked, Request request) implements Access {

    @Override
    public String command() {
        return asked.name();
    }

    @Override
    public String firstArgument() {
        return request.size() > 1 ? request.word(1).text() : "";
    }

    @Override
    public List<KeyUse> keys() {
        var words = request.from(0);
        var uses = new ArrayList<KeyUse>();
        for (var key : asked.keys().in(words).orElse(List.of())) {
            var access = asked.keys().accessTo(words, uses.size());
            uses.add(new KeyUse(key, access.reads(), access.writes()));
        }
        var others = asked.fact(Fact.OtherKeys.class);
        if (others != null) {
            uses.addAll(others.ofWords().apply(words));
        }
        return uses;
    }

    @Override
    public List<ChannelUse> channels() {
        var channels = asked.fact(Fact.Channels.class);
        return channels == null ? List.of() : channels.ofWords().apply(request.from(0));
    }

    /// Whether a command would write data of the Spring starter that its client may not.
    static boolean forgesStarterData(Command command, Request request, boolean mayRestore) {
        if (command.keys().bucketBefore() == 0
                || command.changing().isEmpty()
                || command.reading().isPresent()
                || request.size() < 3
                || command.has(Trait.OF_TOOLS) && mayRestore) {
            return false;
        }
        var bucket = request.word(1);
        return StarterData.isIn(bucket)
                || command.has(Trait.OF_TOOLS)
                        && StarterData.SIGNING_KEYS_IN_BACKUP.equals(
                                new Location(bucket, request.word(2)));
    }

    /// Whether a command that names buckets names the one in which users are: it has their
    /// passwords.
    static boolean isAboutUsers(Command command, Request request) {
        if (!command.has(Trait.NAMES_BUCKETS)) {
            return false;
        }
        for (var i = 1; i < request.size(); i++) {
            if (request.word(i).equals(Users.BUCKET)) {
                // A command with one bucket has it in word 1, and other words are data.
                return i == 1 || command.keys().bucketBefore() == 0 || command.keys().last() < 0;
            }
        }
        return false;
    }
}
