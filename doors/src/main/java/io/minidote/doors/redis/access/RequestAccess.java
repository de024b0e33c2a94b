package io.minidote.doors.redis.access;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.RequestKeys;
import io.minidote.doors.redis.data.Sorting;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Users;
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
        if (asked.name().equals("minidote.watch")) {
            return watched();
        }
        var words = request.from(0);
        var keys = RequestKeys.of(asked, words).orElse(List.of());
        if (keys.isEmpty()) {
            return List.of();
        }
        var access = KeyAccess.of(asked, words);
        var uses = new ArrayList<KeyUse>(keys.size());
        for (var i = 0; i < keys.size(); i++) {
            var flags = access.flags(i);
            uses.add(
                    new KeyUse(
                            keys.get(i),
                            flags.contains("access"),
                            flags.contains("update")
                                    || flags.contains("insert")
                                    || flags.contains("delete")));
        }
        if (Sorting.followsKeys(asked, request)) {
            uses.add(new KeyUse(Bytes.EMPTY, true, false, true));
        }
        return uses;
    }

    /// A prefix stands for all keys that begin like it, and a bucket for all there are.
    private List<KeyUse> watched() {
        var uses = new ArrayList<KeyUse>();
        var at = request.size() > 1 && request.keyword(1).equals("FROM") ? 3 : 1;
        while (at + 1 < request.size()) {
            var kind = request.keyword(at);
            var isBucket = kind.equals("BUCKET");
            uses.add(
                    new KeyUse(
                            isBucket || at + 2 >= request.size()
                                    ? Bytes.EMPTY
                                    : request.word(at + 2),
                            true,
                            false,
                            !kind.equals("KEY")));
            at += isBucket ? 2 : 3;
        }
        return uses;
    }

    @Override
    public List<ChannelUse> channels() {
        return switch (asked.name()) {
            case "publish", "spublish" -> List.of(new ChannelUse(request.word(1), false));
            case "subscribe", "ssubscribe" -> channels(false);
            case "psubscribe" -> channels(true);
            case "minidote.relay" -> List.of(new ChannelUse(Bytes.of("*"), true));
            default -> List.of();
        };
    }

    private List<ChannelUse> channels(boolean arePatterns) {
        return request.from(1).stream().map(word -> new ChannelUse(word, arePatterns)).toList();
    }

    /// Whether a command that names buckets names the one in which users are: it has their
    /// passwords.
    static boolean isAboutUsers(Command command, Request request) {
        if (!command.name().startsWith("minidote.")) {
            return false;
        }
        for (var i = 1; i < request.size(); i++) {
            if (request.word(i).equals(Users.BUCKET)) {
                return i == 1
                        || !List.of("minidote.update", "minidote.import", "minidote.clear")
                                .contains(command.name());
            }
        }
        return false;
    }
}
