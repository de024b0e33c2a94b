package io.minidote.spring.values;

import io.minidote.api.Minidote;
import io.minidote.spring.MinidoteAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/// Lets the program retire the keys that sign the values of its caches and sessions.
@AutoConfiguration(after = MinidoteAutoConfiguration.class)
@ConditionalOnSingleCandidate(Minidote.class)
public class MinidoteSigningAutoConfiguration {

    @Bean
    @Lazy
    SigningKeys minidoteSigningKeys(ApplicationContext context) {
        return StoredValues.keys(context);
    }
}
