package io.minidote.spring;

import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/// The settings of a node in Spring's environment. Spring's order of sources decides between
/// values.
///
/// Environment variables have the names that `minidote serve` reads. Spring can't derive keys from
/// them: an underscore stands for a dot or a hyphen, and some variables are no settings.
record SpringSettings(ConfigurableEnvironment environment) {

    private static final String PREFIX = "minidote.";
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("minidote");

    /// The starter's own properties, and the system properties that a node reads.
    private static final List<ConfigurationPropertyName> NO_SETTINGS =
            List.of(
                    name("in-memory"),
                    name("trusted-packages"),
                    name("cache.time-to-live"),
                    name("cache.times-to-live"),
                    name("transport"),
                    name("elastic-heap"));

    private static final Pattern OWN_VARIABLE =
            Pattern.compile(
                    "MINIDOTE_(IN_?MEMORY|TRUSTED_?PACKAGES|CACHE_TIME_?TO_?LIVE|CACHE_TIMES_?TO_?LIVE_.+)");

    /// Kubernetes gives such a value to `MINIDOTE_REDIS_PORT` beside a service `minidote-redis`.
    private static final Pattern SERVICE = Pattern.compile("(tcp|udp|sctp)://.*");

    boolean isInMemory() {
        return environment.getProperty(PREFIX + "in-memory", Boolean.class, false);
    }

    /// Unknown names are passed on, so that [Configuration] refuses them and suggests others.
    Configuration configuration() throws IOException {
        var variables = new TreeMap<String, String>();
        var properties = new TreeMap<String, String>();
        for (var source : ConfigurationPropertySources.from(environment.getPropertySources())) {
            if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource system) {
                system.getSource()
                        .forEach((name, value) -> variables.putIfAbsent(name, value.toString()));
            } else {
                addUnknown(source, properties);
            }
            for (var setting : Setting.ALL) {
                var variable = variables.get(setting.variable());
                if (variable == null || SERVICE.matcher(variable).matches()) {
                    text(source, setting)
                            .ifPresent(text -> properties.putIfAbsent(setting.key(), text));
                }
            }
        }
        variables.keySet().removeIf(OWN_VARIABLE.asMatchPredicate());
        for (var setting : Setting.ALL) {
            if (properties.containsKey(setting.key())) {
                variables.remove(setting.variable());
            }
            variables.computeIfPresent(
                    setting.variable(), (_, text) -> environment.resolveRequiredPlaceholders(text));
        }
        properties.replaceAll((_, text) -> environment.resolveRequiredPlaceholders(text));
        return load(variables, properties);
    }

    private static Configuration load(Map<String, String> variables, Map<String, String> properties)
            throws IOException {
        try {
            return Configuration.load(Path.of(""), Optional.empty(), variables, properties);
        } catch (WrongConfiguration wrong) {
            var message = String.valueOf(wrong.getMessage());
            for (var key : properties.keySet()) {
                message =
                        message.replace(
                                "(flag --%s)".formatted(key.replace('.', '-')),
                                "(property %s%s)".formatted(PREFIX, key));
            }
            throw new WrongConfiguration(message);
        }
    }

    /// A list becomes a text with commas, as in `minidote.toml`.
    private static Optional<String> text(ConfigurationPropertySource source, Setting<?> setting) {
        var items = items(source, setting);
        var text =
                items.stream()
                        .map(item ->
                                // YAML reads the words on and off as booleans.
                                item.getValue() instanceof Boolean isOn && !setting.isSwitch()
                                        ? (isOn ? "on" : "off")
                                        : item.getValue().toString())
                        .collect(Collectors.joining(","));
        return items.isEmpty() || isService(source, text) ? Optional.empty() : Optional.of(text);
    }

    private static boolean isService(ConfigurationPropertySource source, String text) {
        return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                && SERVICE.matcher(text).matches();
    }

    /// The one value of a setting, or the items of its list.
    private static List<ConfigurationProperty> items(
            ConfigurationPropertySource source, Setting<?> setting) {
        var single = source.getConfigurationProperty(name(setting.key()));
        if (single != null) {
            return List.of(single);
        }
        var items = new ArrayList<ConfigurationProperty>();
        while (true) {
            var item =
                    source.getConfigurationProperty(name(setting.key() + "[" + items.size() + "]"));
            if (item == null) {
                return items;
            }
            items.add(item);
        }
    }

    private static void addUnknown(
            ConfigurationPropertySource source, Map<String, String> properties) {
        if (source instanceof IterableConfigurationPropertySource names) {
            var known = new HashSet<>(NO_SETTINGS);
            Setting.ALL.forEach(
                    setting -> items(source, setting).forEach(item -> known.add(item.getName())));
            names.stream()
                    .filter(name -> ROOT.isAncestorOf(name) && !known.contains(name))
                    .filter(name -> NO_SETTINGS.stream().noneMatch(own -> own.isAncestorOf(name)))
                    .forEach(name -> properties.putIfAbsent(name.subName(1).toString(), ""));
        }
    }

    private static ConfigurationPropertyName name(String key) {
        return ConfigurationPropertyName.of(PREFIX + key);
    }
}
