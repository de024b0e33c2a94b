package io.minidote.spring;

import io.minidote.api.Minidote;
import io.minidote.api.Session;
import io.minidote.node.Setting;
import java.io.IOException;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;

/// Opens a node for the program, and closes it with the program.
///
/// Each property `minidote.KEY` is the setting KEY of `docs/settings.md`, such as
/// `minidote.data.dir`. With `minidote.in-memory=true` the node keeps nothing on disk and has no
/// peers, for tests.
@AutoConfiguration
public class MinidoteAutoConfiguration {

    /// The node and its ports. The program's own bean of the type [Minidote] replaces both.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(Minidote.class)
    static class ConfiguredNode {

        @Bean
        static NodeCloser minidoteCloser() {
            return new NodeCloser();
        }

        @Bean(destroyMethod = "")
        Minidote minidote(ConfigurableApplicationContext context, NodeCloser closer)
                throws IOException {
            var settings = new SpringSettings(context.getEnvironment());
            var configuration = settings.configuration();
            var classes = context.getClassLoader();
            new IdleSettings(configuration, classes).refuse();
            if (configuration.isSet(Setting.LOG_LEVEL)) {
                var level = LogLevel.valueOf(configuration.get(Setting.LOG_LEVEL).name());
                LoggingSystem.get(Minidote.class.getClassLoader())
                        .setLogLevel("io.minidote", level);
            }
            if (!settings.isInMemory()) {
                return closer.add(Minidote.open(configuration));
            }
            // A test overrides the properties of a cluster with this one switch.
            var alone =
                    configuration
                            .with(Setting.PEER_HOST, Setting.PEER_HOST.byDefault())
                            .with(Setting.WRITE_COPIES, 1)
                            .with(Setting.WRITE_SITES, 1)
                            .with(Setting.STRONG_VOTERS, List.of());
            return closer.add(Minidote.inMemory(alone));
        }

        @Bean(destroyMethod = "close")
        @Lazy(false)
        MinidotePorts minidotePorts(Minidote minidote) throws IOException {
            return MinidotePorts.open(minidote.node());
        }
    }

    /// A new session for each place that asks for one: it reads its own writes.
    @Bean
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @ConditionalOnMissingBean
    public Session minidoteSession(Minidote minidote) {
        return minidote.session();
    }
}
