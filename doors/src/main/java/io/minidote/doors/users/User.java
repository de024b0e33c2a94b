package io.minidote.doors.users;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A user at one moment: its passwords, and what it may do.
public final class User {

    static final int MOST_PASSWORDS = 32;

    private final Bytes name;
    private final UserFlags flags;
    private final List<PasswordHash> passwords;
    private final AclSelector root;
    private final List<AclSelector> selectors;

    /// Kept, since it is asked for with each request.
    private final boolean mayEverything;

    private User(
            Bytes name,
            UserFlags flags,
            List<PasswordHash> passwords,
            AclSelector root,
            List<AclSelector> selectors) {
        this.name = name;
        this.flags = flags;
        this.passwords = List.copyOf(passwords);
        this.root = root;
        this.selectors = List.copyOf(selectors);
        mayEverything = root.isAll();
    }

    /// A user that ACL SETUSER has just made: it may do nothing.
    static User fresh(Bytes name, KnownCommands known) {
        return new User(name, UserFlags.FRESH, List.of(), AclSelector.none(known), List.of());
    }

    /// The user `default` before any change.
    static User standard(Bytes name, KnownCommands known) {
        return new User(name, UserFlags.STANDARD, List.of(), AclSelector.all(known), List.of());
    }

    public Bytes name() {
        return name;
    }

    public boolean isOn() {
        return flags.isOn();
    }

    public boolean needsNoPassword() {
        return flags.needsNoPassword();
    }

    List<PasswordHash> passwords() {
        return passwords;
    }

    // --- rights

    public boolean mayEverything() {
        return mayEverything;
    }

    /// Why it may not do something; nothing if it may.
    public Optional<Denied> denies(Access access) {
        if (mayEverything) {
            return Optional.empty();
        }
        var denied = root.denies(access);
        for (var selector : selectors) {
            if (denied.isEmpty()) {
                return denied;
            }
            var next = selector.denies(access);
            if (next.isEmpty() || next.get().reason().compareTo(denied.get().reason()) > 0) {
                denied = next;
            }
        }
        return denied;
    }

    /// Whether it may read a key, by some command.
    public boolean mayRead(Bytes key) {
        return allows(new Access.KeyUse(key, true, false));
    }

    public boolean mayReadAllKeys() {
        return mayEverything || allows(Access.READS_ALL_KEYS.getFirst());
    }

    /// The keys whose names it sees in lists.
    public Predicate<Bytes> readableKeys() {
        return mayReadAllKeys() ? _ -> true : this::mayRead;
    }

    /// The patterns of the keys that it may read by a command.
    public List<Bytes> readPatterns(String command) {
        if (mayEverything) {
            return List.of(Bytes.of("*"));
        }
        return patterns(command)
                .filter(KeyPattern::reads)
                .map(key -> Latin1.bytes(key.pattern().text()))
                .toList();
    }

    public boolean mayWriteSomeKey(String command) {
        return mayEverything || patterns(command).anyMatch(KeyPattern::writes);
    }

    private Stream<KeyPattern> patterns(String command) {
        return Stream.concat(Stream.of(root), selectors.stream())
                .filter(selector -> selector.commands().allow(Access.of(command, List.of())))
                .flatMap(selector -> selector.keys().stream());
    }

    private boolean allows(Access.KeyUse use) {
        return root.allows(use)
                || !selectors.isEmpty() && selectors.stream().anyMatch(each -> each.allows(use));
    }

    // --- rules

    /// The same with one more rule of ACL SETUSER. Passwords have been hashed before.
    User with(Rule rule) throws WrongRule {
        var text = rule.text();
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "on" -> withFlags(flags.turned(true));
            case "off" -> withFlags(flags.turned(false));
            case "nopass" -> withPasswords(true, List.of());
            case "resetpass" -> withPasswords(false, List.of());
            case UserFlags.SANITIZE, UserFlags.SKIP ->
                    withFlags(flags.withPayloads(text.toLowerCase(Locale.ROOT)));
            case "clearselectors" -> new User(name, flags, passwords, root, List.of());
            case "reset" -> new User(name, UserFlags.RESET, List.of(), nothing(), List.of());
            default ->
                    switch (text.isEmpty() ? ' ' : text.charAt(0)) {
                        case '>', '#' -> withPassword(rule);
                        case '<', '!' -> withoutPassword(rule);
                        case '(' -> withSelector(text);
                        default -> withRoot(root.with(text));
                    };
        };
    }

    /// A selector that allows nothing.
    private AclSelector nothing() {
        return new AclSelector(root.commands().none(), List.of(), List.of());
    }

    private User withFlags(UserFlags changed) {
        return new User(name, changed, passwords, root, selectors);
    }

    private User withPasswords(boolean needsNone, List<PasswordHash> changed) {
        return new User(name, flags.withoutPassword(needsNone), changed, root, selectors);
    }

    private User withRoot(AclSelector changed) {
        return new User(name, flags, passwords, changed, selectors);
    }

    private User withPassword(Rule rule) throws WrongRule {
        rule.demandHash();
        var more = new ArrayList<>(passwords);
        for (var hash : rule.hashes()) {
            if (!more.contains(hash)) {
                more.add(hash);
            }
        }
        if (more.size() > MOST_PASSWORDS) {
            throw new WrongRule("a user has at most %d passwords".formatted(MOST_PASSWORDS));
        }
        return withPasswords(false, more);
    }

    private User withoutPassword(Rule rule) throws WrongRule {
        rule.demandHash();
        var fewer = new ArrayList<>(passwords);
        if (!fewer.removeAll(rule.hashes())) {
            throw new WrongRule(
                    "The password you are trying to remove from the user does not exist");
        }
        return withPasswords(flags.needsNoPassword(), fewer);
    }

    private User withSelector(String text) throws WrongRule {
        var selector = nothing();
        for (var word : text.substring(1, text.length() - 1).strip().split(" +")) {
            if (!word.isEmpty()) {
                selector = selector.with(word);
            }
        }
        var more = new ArrayList<>(selectors);
        more.add(selector);
        return new User(name, flags, passwords, root, more);
    }

    /// What both versions of this user may: a right that one of them has lost is gone.
    User meet(User other) {
        return new User(
                name,
                flags.meet(other.flags),
                needsNoPassword()
                        ? other.passwords
                        : other.needsNoPassword()
                                ? passwords
                                : passwords.stream().filter(other.passwords::contains).toList(),
                root.meet(other.root),
                selectors.stream()
                        .filter(each ->
                                other.selectors.stream()
                                        .anyMatch(same -> same.toString().equals(each.toString())))
                        .toList());
    }

    // --- as text

    /// As it is stored, and as ACL LIST shows it behind the name.
    String rules() {
        return Stream.of(
                        flags.words().stream(),
                        passwords.stream().map(hash -> "#" + hash),
                        Stream.of(root.toString()),
                        selectors.stream().map("(%s)"::formatted))
                .flatMap(words -> words)
                .collect(Collectors.joining(" "));
    }

    /// Reads what [#rules] gives.
    ///
    /// @throws WrongRule where a later release has written something else
    static User parse(Bytes name, String rules, KnownCommands known) throws WrongRule {
        var user = fresh(name, known);
        for (var rule : Rule.split(rules)) {
            user =
                    switch (rule.text().charAt(0)) {
                        case '+', '-', '~', '%', '&' ->
                                user.withRoot(user.root.withStored(rule.text()));
                        default -> user.with(rule);
                    };
        }
        return user;
    }

    /// A line of ACL LIST.
    public Bytes line() {
        return Latin1.bytes("user " + Latin1.text(name) + " " + rules());
    }

    /// A selector as ACL GETUSER shows it.
    public record Shown(String commands, Bytes keys, Bytes channels) {

        private static Shown of(AclSelector selector) {
            return new Shown(
                    selector.commands().toString(),
                    Latin1.bytes(selector.keysText()),
                    Latin1.bytes(selector.channelsText()));
        }
    }

    /// The rules that are single words, such as `on`.
    public List<String> flags() {
        return flags.words();
    }

    public List<String> hashes() {
        return passwords.stream().map(PasswordHash::toString).toList();
    }

    public Shown root() {
        return Shown.of(root);
    }

    public List<Shown> selectors() {
        return selectors.stream().map(Shown::of).toList();
    }
}
