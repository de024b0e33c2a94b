package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.base.NullCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// A setting for operators. [#ALL] is the only list of them: `--help`, the environment, the flags,
/// `minidote.toml` and the table in `docs/settings.md` follow it.
///
/// The settings are constants of this class, such as `Setting.DATA_DIR`. They stand by topic in the
/// interfaces that it inherits them from.
///
/// @param <T> what its values are
public final class Setting<T> implements AllSettings {

    /// The least severe messages that are logged.
    public enum Level {
        ERROR,
        WARN,
        INFO,
        DEBUG
    }

    /// The format of a log line.
    public enum Format {
        TEXT,
        JSON
    }

    /// Stands for a password wherever settings are shown.
    static final String NOT_SHOWN = "(not shown)";

    private final String key;
    private final SettingType<T> kind;
    private final T byDefault;
    private final String meaning;

    Setting(String key, SettingType<T> kind, T byDefault, String meaning) {
        this.key = key;
        this.kind = kind;
        this.byDefault = byDefault;
        this.meaning = meaning;
    }

    /// A file, by default none.
    static Setting<Optional<Path>> file(String key, String meaning) {
        return new Setting<>(key, SettingType.FILE, Optional.empty(), meaning);
    }

    /// A switch, by default off.
    static Setting<Boolean> switchedOff(String key, String meaning) {
        return new Setting<>(key, SettingType.SWITCH, false, meaning);
    }

    /// Any duration, also zero.
    static Setting<Duration> duration(String key, Duration byDefault, String meaning) {
        return new Setting<>(key, SettingType.DURATION_LIKE_5_S, byDefault, meaning);
    }

    /// A whole number from 1 on.
    static Setting<Integer> positive(String key, int byDefault, String meaning) {
        return new Setting<>(key, SettingType.count(1), byDefault, meaning);
    }

    /// The setting called `key`, if there is one.
    public static Optional<Setting<?>> named(String key) {
        NullCheck.of(key, "key");
        for (var setting : ALL) {
            if (setting.key.equals(key)) {
                return Optional.of(setting);
            }
        }
        return Optional.empty();
    }

    /// As `minidote.toml` calls it: `data.dir`.
    public String key() {
        return key;
    }

    /// As the environment calls it: `MINIDOTE_DATA_DIR`.
    public String variable() {
        return "MINIDOTE_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /// As the command line calls it: `--data-dir`.
    public String flag() {
        return "--" + key.replace('.', '-');
    }

    public T byDefault() {
        return byDefault;
    }

    /// What it decides, in a sentence.
    public String meaning() {
        return meaning;
    }

    /// What its values are, in words.
    public String values() {
        return kind.right();
    }

    /// Whether it is true or false, so that its flag needs no value.
    public boolean isSwitch() {
        return byDefault instanceof Boolean;
    }

    /// Whether its value is secret.
    public boolean isSecret() {
        return kind == SettingType.SECRET;
    }

    /// Whether it is said at one start and does not hold for the next, so no file may say it.
    boolean once() {
        return this == NEW_REPLICA || this == RELEASE_LEVEL || this == RESET_USERS || this == FOUND;
    }

    public String print(T value) {
        NullCheck.of(value, "value");
        return kind.print().apply(value);
    }

    /// Whether a text is one of its [#values].
    public boolean accepts(String text) {
        NullCheck.of(text, "text");
        try {
            var _ = parse(text, "");
            return true;
        } catch (WrongConfiguration _) {
            return false;
        }
    }

    /// @param source where the text was found, for the message
    T parse(String text, String source) {
        try {
            if (text.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException("no value has control characters");
            }
            return kind.parse().apply(text);
        } catch (IllegalArgumentException | ArithmeticException wrong) {
            var detail = wrong instanceof NumberFormatException ? null : wrong.getMessage();
            throw new WrongConfiguration(
                    "%s is '%s' (%s), but must be %s%s"
                            .formatted(
                                    key,
                                    isSecret() ? NOT_SHOWN : Excerpt.of(text),
                                    source,
                                    kind.right(),
                                    Misspelling.advice(text, kind.parse())
                                            .or(() ->
                                                    Optional.ofNullable(detail)
                                                            .filter(_ -> wrong.getCause() == null))
                                            .map(why -> ": " + why)
                                            .orElse("")));
        }
    }

    @Override
    public String toString() {
        return key;
    }
}
