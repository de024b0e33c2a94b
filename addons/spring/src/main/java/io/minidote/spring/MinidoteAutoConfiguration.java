package io.minidote.spring;

import io.minidote.api.Minidote;
import io.minidote.api.Session;
import java.io.IOException;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/// Opens a node for the program, and closes it with the program.
///
/// Each property `minidote.KEY` is the setting KEY of `docs/settings.md`, such as
/// `minidote.data.dir`. With `minidote.in-memory=true` the node keeps nothing on disk and has no
/// peers, for tests.
@AutoConfiguration
public class MinidoteAutoConfiguration {

    /// The node; the program's own bean of this type takes its place.
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    public Minidote minidote(Environment environment) throws IOException {
        var settings = new SpringSettings((ConfigurableEnvironment) environment);
        return settings.isInMemory()
                ? Minidote.inMemory()
                : Minidote.open(settings.configuration());
    }

    /// A new session for each place that asks for one: it reads its own writes.
    @Bean
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @ConditionalOnMissingBean
    public Session minidoteSession(Minidote minidote) {
        return minidote.session();
    }
}
