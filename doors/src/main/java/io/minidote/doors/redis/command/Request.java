package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A command as a client sent it: the name and its arguments, and the database it was sent to.
public final class Request {

    /// The reader of a request whose keys are not remembered.
    public static final long NOBODY = 0;

    private final Bytes bucket;
    private final Bytes[] words;
    private final long chance;
    private final RequestContext door;
    private final Optional<Permissions> login;
    private final long reader;

    /// The user whose right to it was checked.
    private @Nullable User permitted;

    private @Nullable Object decoded;
    private Bytes @Nullable [] resolved;

    /// A request whose keys are not tracked.
    public Request(
            Bytes bucket,
            Bytes[] words,
            long chance,
            RequestContext door,
            Optional<Permissions> login) {
        this(bucket, words, chance, door, login, NOBODY);
    }

    /// @param words taken over
    /// @param chance an unpredictable number
    /// @param login the login of the client that sent it
    /// @param reader the connection that is told when what it reads changes
    public Request(
            Bytes bucket,
            Bytes[] words,
            long chance,
            RequestContext door,
            Optional<Permissions> login,
            long reader) {
        this.bucket = bucket;
        this.words = words;
        this.chance = chance;
        this.door = door;
        this.login = login;
        this.reader = reader;
    }

    /// The login of the client that sent it; empty in tests of single commands.
    public Optional<Permissions> login() {
        return login;
    }

    /// How the client is known as a reader of streams.
    public String nameAsReader() {
        return login.map(Permissions::nameAsReader).orElse("");
    }

    /// Whether this user, as it was then, was found to have the right to it.
    @SuppressWarnings("ReferenceEquality")
    public // another version of a user is another object
    boolean isPermitted(User user) {
        return permitted == user;
    }

    /// Whether the latest check of its rights found a user without any restrictions.
    public boolean mayEverything() {
        return permitted != null && permitted.mayEverything();
    }

    /// The keys whose names its reply may list.
    ///
    /// @param data has the user, unless the rights to this request were checked
    public Predicate<Bytes> readableKeys(UserData data) {
        if (permitted != null) {
            return permitted.readableKeys();
        }
        return login.isEmpty()
                ? _ -> true
                : login.get().in(data).map(User::readableKeys).orElse(_ -> false);
    }

    public void permit(User user) {
        permitted = user;
    }

    /// The outcome of its command's [Fact.Decoding]: the result, or the exception. Null if the door
    /// has not tried that. Without a result, the command decodes its word itself.
    public @Nullable Object decoded() {
        return decoded;
    }

    public void keepDecoded(Object outcome) {
        decoded = outcome;
    }

    /// Notes the meaning of a word that stands for the state at the first attempt, such as `$`.
    public void resolve(int index, Bytes meaning) {
        if (resolved == null) {
            resolved = words.clone();
        }
        resolved[index] = meaning;
    }

    /// The words with which another node continues the request.
    public List<Bytes> resolved() {
        return List.of(resolved == null ? words : resolved);
    }

    /// The connection that is told when what it reads changes; [#NOBODY] where none is.
    public long reader() {
        return reader;
    }

    /// The door that it came in by.
    public RequestContext door() {
        return door;
    }

    /// Looks up the row of a request that is known to have one.
    public Command command() {
        return door.commands().asked(words).orElseThrow();
    }

    /// The number from which [#chance] follows.
    public long seed() {
        return chance;
    }

    /// How many databases there are.
    public int databases() {
        return door.databases();
    }

    /// How many bytes a command may make a string long.
    public int longest() {
        return door.largestValue();
    }

    /// How its door deletes keys.
    public Deletion deleting() {
        return door.deleting();
    }

    /// The bucket that is the connection's database.
    public Bytes bucket() {
        return bucket;
    }

    /// How many words, the command's name included.
    public int size() {
        return words.length;
    }

    /// What it takes in memory, about.
    public long weight() {
        return weight(words);
    }

    public static long weight(Bytes[] words) {
        var weight = 0L;
        for (var word : words) {
            weight += word.weight();
        }
        return weight;
    }

    /// The name is word 0.
    public Bytes word(int index) {
        return words[index];
    }

    /// A word that is compared with keywords.
    public String keyword(int index) {
        return upper(words[index]);
    }

    /// Whether a word is a keyword, in any letter case.
    public boolean isKeyword(int index, String keyword) {
        return Keywords.spells(words[index], keyword);
    }

    public static String upper(Bytes word) {
        return Keywords.upper(word);
    }

    /// The request that its words from `from` on are.
    public Request behind(int from) {
        return new Request(
                bucket, Arrays.copyOfRange(words, from, words.length), chance, door, login, reader);
    }

    /// The same for a request whose rights were checked together with those of this one.
    public Request checkedBehind(int from) {
        var inside = behind(from);
        inside.permitted = permitted;
        return inside;
    }

    /// A request with other words, of the same client.
    public Request with(List<Bytes> others) {
        return new Request(bucket, others.toArray(Bytes[]::new), chance, door, login, reader);
    }

    /// The same request, with the connection that is told when what it reads changes.
    public Request readBy(long other) {
        return other == reader ? this : new Request(bucket, words, chance, door, login, other);
    }

    /// The words from `from` on.
    public List<Bytes> from(int from) {
        return Collections.unmodifiableList(Arrays.asList(words).subList(from, words.length));
    }

    /// Chance for what the command leaves to it. The same each time, so that what is decided again
    /// is decided in the same way.
    public RandomGenerator chance() {
        return new SplittableRandom(chance);
    }

    /// Empties the words from an index on, so that a large value is not held beside its decoded
    /// form.
    public void release(int from) {
        Arrays.fill(words, from, words.length, Bytes.EMPTY);
    }
}
