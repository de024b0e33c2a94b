package io.minidote.migration.load;

import io.minidote.client.Reply;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/// The users of one server.
///
/// @param rules by the name of each user, as ACL LIST shows them
public record UserList(SequencedMap<String, String> rules) {

    public static final String DEFAULT = "default";

    public UserList() {
        this(new LinkedHashMap<>());
    }

    /// @param reply to ACL LIST; the list is empty after an error
    public static UserList of(Reply reply) {
        var users = new UserList();
        for (var line : reply instanceof Reply.Failure ? List.<String>of() : reply.texts()) {
            var words = line.split(" ", 3);
            users.rules.put(words[1], words[2]);
        }
        return users;
    }

    /// Whether the only user is `default`, with all rights and no password, as in a new database.
    public boolean isUntouched() {
        return rules.size() == 1 && allowsEverything();
    }

    /// Whether `default` has all rights and no password.
    public boolean allowsEverything() {
        var words = defaultRules();
        return admitsWithoutPassword()
                && words.containsAll(List.of("~*", "&*"))
                && words.getLast().equals("+@all");
    }

    /// Whether a client without a login is `default`, unless the settings have a password.
    public boolean admitsWithoutPassword() {
        return defaultRules().containsAll(List.of("on", "nopass"));
    }

    private List<String> defaultRules() {
        return List.of(rules.getOrDefault(DEFAULT, "").split(" "));
    }

    /// The users that some shard lacks, or has with other rules.
    public static List<String> differing(Collection<UserList> shards) {
        return shards.stream()
                .flatMap(shard -> shard.rules.entrySet().stream())
                .filter(user -> !shards.stream().allMatch(shard -> shard.has(user)))
                .map(Map.Entry::getKey)
                .distinct()
                .toList();
    }

    private boolean has(Map.Entry<String, String> user) {
        return Objects.equals(
                comparable(rules.getOrDefault(user.getKey(), "")), comparable(user.getValue()));
    }

    /// Each shard salts passwords differently, so only their number can be compared.
    public static String comparable(String rules) {
        return rules.replaceAll("(?<= )#\\S+", "#");
    }
}
