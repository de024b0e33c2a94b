package io.minidote.spring;

import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/// The settings of a node in Spring's environment. Spring's order of sources decides between
/// values.
///
/// Environment variables have the names that `minidote serve` reads. Spring can't derive keys from
/// them: an underscore stands for a dot or a hyphen, and some variables are no settings.
record SpringSettings(ConfigurableEnvironment environment) {

    private static final String PREFIX = "minidote";
    private static final String IN_MEMORY = "in-memory";

    boolean isInMemory() {
        return value(IN_MEMORY).map(Boolean::parseBoolean).orElse(false);
    }

    /// Unknown names are passed on, so that [Configuration] refuses them and suggests others.
    Configuration configuration() throws IOException {
        var variables = variables();
        var properties = properties();
        for (var setting : Setting.ALL) {
            value(setting.key())
                    .ifPresent(value -> {
                        if (value.equals(variables.get(setting.variable()))) {
                            properties.remove(setting.key());
                        } else {
                            variables.remove(setting.variable());
                            properties.put(setting.key(), value);
                        }
                    });
        }
        return Configuration.load(Path.of(""), Optional.empty(), variables, properties);
    }

    private Optional<String> value(String key) {
        return Optional.ofNullable(environment.getProperty(PREFIX + "." + key));
    }

    private Map<String, String> variables() {
        var variables = new TreeMap<String, String>();
        for (var source : environment.getPropertySources()) {
            if (source instanceof SystemEnvironmentPropertySource system) {
                system.getSource()
                        .forEach((name, value) -> variables.putIfAbsent(name, value.toString()));
            }
        }
        variables.remove("MINIDOTE_IN_MEMORY");
        return variables;
    }

    /// The properties of all other sources, by their keys without the prefix.
    private Map<String, String> properties() {
        var sources =
                environment.getPropertySources().stream()
                        .filter(source -> !(source instanceof SystemEnvironmentPropertySource))
                        .toList();
        var properties =
                new TreeMap<>(
                        new Binder(ConfigurationPropertySources.from(sources))
                                .bind(PREFIX, Bindable.mapOf(String.class, String.class))
                                .orElseGet(Map::of));
        properties.remove(IN_MEMORY);
        properties.remove("transport"); // a system property that the doors read
        return properties;
    }
}
