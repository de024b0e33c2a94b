package io.minidote.doors.users;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.Latin1;
import io.minidote.crdt.Key;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.MultiValueRegister.Operation;
import io.minidote.replica.Writing;
import io.minidote.state.ReservedBuckets;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The users of a database, for all its doors: checks credentials and rights.
///
/// A door asks [#login] once for each connection or set of credentials, and then, for each request,
/// what the [LoggedInUser] may do. `default` is the user of clients that have not logged in, as
/// long as it needs no password.
///
/// Each user is a register that keeps concurrent assignments. Where there are several, the user may
/// do only what all of them allow. So a right that was taken away stays away, even if it was
/// granted at another replica at the same time. A deleted user keeps a register that says so.
public final class Users implements AutoCloseable {

    /// Holds the users; reserved for them.
    public static final Bytes BUCKET = ReservedBuckets.USERS;

    public static final Bytes DEFAULT = Bytes.of("default");

    /// The reason why a starting node can't check a login or a right.
    public static final String NOT_LOADED = "the users are not loaded yet";

    private static final Logger LOG = LoggerFactory.getLogger(Users.class);

    private static final Bytes DELETED = Bytes.of("deleted");

    private final KnownCommands known;

    /// `default` before any change: asked for by each new connection.
    private final Optional<User> standard;

    /// The clients of a user share its identity, and with it the look-up of its rights in each
    /// view.
    private final Map<Bytes, LoggedInUser> identities = new ConcurrentHashMap<>();

    private final Logins logins = new Logins();
    private final DenialLog denials = new DenialLog();

    public Users(KnownCommands known) {
        this.known = known;
        standard = Optional.of(User.standard(DEFAULT, known));
    }

    static Key<MultiValueRegister, Operation, Operation> key(Bytes name) {
        return new Key<>(BUCKET, name, MultiValueRegister.TYPE);
    }

    /// The commands that rules can name.
    public KnownCommands commands() {
        return known;
    }

    /// What was denied lately, and failed logins: ACL LOG.
    public DenialLog denials() {
        return denials;
    }

    // --- logging in

    /// The password of `default` that this node's configuration sets; nothing where it sets none.
    public void password(Optional<Bytes> password) {
        logins.password(password);
    }

    public boolean hasPassword() {
        return logins.hasPassword();
    }

    /// Whether clients need no password: they are `default` unless they say otherwise.
    public boolean areOpen(UserData data) {
        var user = find(data, DEFAULT);
        return !hasPassword()
                && user.isPresent()
                && user.get().isOn()
                && user.get().needsNoPassword();
    }

    /// Whether incomplete data can confirm a login. It may lack the user, or the password of a
    /// `default` that seems to need none.
    public boolean canConfirm(UserData incomplete, Bytes name) {
        return name.equals(DEFAULT) ? !areOpen(incomplete) : find(incomplete, name).isPresent();
    }

    /// Tells whether a user has this password and may log in. Where that takes a while, or it has
    /// not, the answer comes later and from another thread.
    ///
    /// @param from the address of the client: after failures its next one is answered more slowly
    public void login(
            UserData data, Bytes name, Bytes password, String from, Consumer<Boolean> answer) {
        logins.login(find(data, name), name, password, from, answer);
    }

    /// A client that has logged in as this user.
    public LoggedInUser identity(Bytes name) {
        return identities.computeIfAbsent(name, _ -> new LoggedInUser(this, name, true));
    }

    /// The user `default` of an edge with a scope, which no change at a hub reaches.
    public LoggedInUser defaultOfEdges() {
        return new LoggedInUser(this, DEFAULT, false);
    }

    // --- users

    public Optional<User> find(UserData data, Bytes name) {
        return read(data.read(key(name)), name);
    }

    Optional<User> read(MultiValueRegister state, Bytes name) {
        var versions = state.value();
        if (versions.isEmpty()) {
            return name.equals(DEFAULT) ? standard : Optional.empty();
        }
        var user = Optional.<User>empty();
        for (var version : versions) {
            if (version.equals(DELETED)) {
                return Optional.empty();
            }
            try {
                var next = User.parse(name, Latin1.text(version), known);
                user = Optional.of(user.isPresent() ? user.get().meet(next) : next);
            } catch (WrongRule later) {
                LOG.error(
                        "user {} may do nothing here: a later release has stored '{}' ({})",
                        name,
                        version,
                        later.why());
                return Optional.of(User.fresh(name, known));
            }
        }
        return user;
    }

    /// All users, `default` among them.
    public SortedMap<Bytes, User> all(UserData data) {
        var all = new TreeMap<Bytes, User>();
        find(data, DEFAULT).ifPresent(user -> all.put(DEFAULT, user));
        data.bucket(BUCKET)
                .forEach(
                        _ -> true,
                        (name, _) -> find(data, name).ifPresent(user -> all.put(name, user)));
        return Collections.unmodifiableSortedMap(all);
    }

    // --- changing them

    /// Rules of ACL SETUSER, ready to be applied: their passwords are hashed.
    public record Rules(List<Rule> rules) {
        public Rules {
            rules = List.copyOf(rules);
        }
    }

    /// Hashes the passwords in rules of ACL SETUSER, which takes a tenth of a second for each; the
    /// answer may come from another thread.
    ///
    /// @param words after the name
    /// @throws WrongRule where parentheses do not match
    public void prepare(View view, Bytes name, List<Bytes> words, Consumer<Rules> answer)
            throws WrongRule {
        var rules = Rule.merge(words.stream().map(Latin1::text).toList());
        var salts = new ArrayList<PasswordHash>();
        find(UserData.of(view), name).ifPresent(user -> salts.addAll(user.passwords()));
        logins.prepare(rules, salt(view, name), salts, answer);
    }

    /// One for all passwords of a user: so administrators that set the same password at two
    /// replicas at the same time set the same hash.
    private static String salt(View view, Bytes name) {
        var members = view.membership().members();
        var cluster = members.isEmpty() ? "" : members.first().toString();
        var seed = Latin1.bytes("minidote " + cluster + " " + Latin1.text(name));
        var hash = Fingerprint.sha256().digest(seed.toArray());
        return HexFormat.of().formatHex(hash, 0, 16);
    }

    /// Makes a user, or changes one.
    ///
    /// @throws WrongRule names the rule that can't be applied; then nothing has changed
    public void change(Writing writing, Bytes name, Rules rules) throws WrongRule {
        var user = find(UserData.of(writing), name).orElseGet(() -> User.fresh(name, known));
        for (var rule : rules.rules()) {
            try {
                user = user.with(rule);
            } catch (WrongRule wrong) {
                throw new WrongRule(
                        "Error in ACL SETUSER modifier '%s': %s"
                                .formatted(Latin1.bytes(rule.text()).text(), wrong.why()));
            }
        }
        assign(writing, name, Latin1.bytes(user.rules()));
    }

    /// @return whether there was such a user
    public boolean delete(Writing writing, Bytes name) {
        if (find(UserData.of(writing), name).isEmpty()) {
            return false;
        }
        assign(writing, name, DELETED);
        return true;
    }

    /// Deletes all users, and lets `default` do everything again.
    ///
    /// @return how many there were
    public int reset(Writing writing) {
        var all = all(UserData.of(writing)).keySet();
        for (var name : all) {
            if (name.equals(DEFAULT)) {
                var _ = writing.update(key(name), new Operation.Reset());
            } else {
                assign(writing, name, DELETED);
            }
        }
        return all.size();
    }

    private static void assign(Writing writing, Bytes name, Bytes value) {
        writing.conditions().allowMargin(); // a restore writes the users after the data
        var _ = writing.update(key(name), new Operation.Assign(value));
    }

    @Override
    public void close() {
        logins.close();
    }
}
