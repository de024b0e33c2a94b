package io.minidote.spring.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/// The time to live of each cache; zero for no expiry.
final class TimesToLive {

    private static final String USUAL = "minidote.cache.time-to-live";
    private static final String BY_NAME = "minidote.cache.times-to-live";

    /// Spring's binder finds no entries of a map in such a variable.
    private static final Pattern VARIABLE = Pattern.compile("MINIDOTE_CACHE_TIMES_?TO_?LIVE_(.+)");

    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");

    private record Rule(Predicate<String> names, Duration time) {}

    private final ConfigurableEnvironment environment;
    private final Duration usual;

    /// In the order of Spring's sources.
    private final List<Rule> rules = new ArrayList<>();

    /// @throws IllegalArgumentException if a time is negative or no duration
    TimesToLive(ConfigurableEnvironment environment) {
        this.environment = environment;
        usual =
                parse(
                        USUAL,
                        Binder.get(environment)
                                .bind(USUAL, String.class)
                                .map(text -> text.isBlank() ? "0" : text)
                                .orElseGet(() -> "0"));
        for (var source : ConfigurationPropertySources.from(environment.getPropertySources())) {
            if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource system) {
                system.getSource().forEach((name, text) -> addVariable(name, text.toString()));
            } else {
                // Binds texts, because a map of durations would drop each name that has a dot.
                new Binder(source)
                        .bind(BY_NAME, Bindable.mapOf(String.class, String.class))
                        .orElseGet(Map::of)
                        .forEach((name, text) ->
                                rules.add(
                                        new Rule(name::equals, parse(BY_NAME + "." + name, text))));
            }
        }
    }

    Duration of(String cache) {
        return rules.stream()
                .filter(rule -> rule.names().test(cache))
                .map(Rule::time)
                .findFirst()
                .orElse(usual);
    }

    /// A variable names a cache without regard to case and punctuation.
    private void addVariable(String variable, String text) {
        var match = VARIABLE.matcher(variable);
        if (match.matches()) {
            var letters = letters(match.group(1));
            rules.add(new Rule(name -> letters(name).equals(letters), parse(variable, text)));
        }
    }

    private static String letters(String name) {
        return PUNCTUATION.matcher(name).replaceAll("").toUpperCase(Locale.ROOT);
    }

    private Duration parse(String property, String text) {
        Duration time;
        try {
            time = DurationStyle.detectAndParse(environment.resolveRequiredPlaceholders(text));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    "%s must be a duration such as 30s, not '%s'".formatted(property, text), wrong);
        }
        if (time.isNegative()) {
            throw new IllegalArgumentException(property + " is negative; 0 stands for no expiry");
        }
        return time;
    }
}
