package io.minidote.spring.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import io.minidote.api.Codec;
import io.minidote.spring.values.StoredValues.Holder;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.security.jackson2.SecurityJackson2Modules;
import org.springframework.util.ClassUtils;

/// The JSON of [Jackson3Codec] by the Jackson of Boot 3.
final class Jackson2Codec {

    private Jackson2Codec() {}

    @SuppressWarnings("removal") // Spring Security 6 has only these modules
    static Codec<Object> of(Pattern trusted) {
        var mapper =
                JsonMapper.builder()
                        .findAndAddModules()
                        .addMixIn(Throwable.class, ThrowableForm.class)
                        .visibility(PropertyAccessor.FIELD, Visibility.ANY)
                        .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                        .build();
        var types =
                BasicPolymorphicTypeValidator.builder()
                        .allowIfSubType(trusted)
                        .allowIfSubType(new SecurityClasses());
        mapper.activateDefaultTyping(
                types.build(), ObjectMapper.DefaultTyping.NON_FINAL, JsonTypeInfo.As.PROPERTY);
        var classes = Jackson2Codec.class.getClassLoader();
        if (ClassUtils.isPresent(
                "org.springframework.security.jackson2.SecurityJackson2Modules", classes)) {
            mapper.registerModules(SecurityJackson2Modules.getModules(classes));
        }
        return Codec.of(
                value -> mapper.writeValueAsBytes(new Holder(value)),
                bytes -> mapper.readValue(bytes, Holder.class).value());
    }

    /// Matches the classes that the modules of Spring Security have prepared for JSON.
    private static final class SecurityClasses extends BasicPolymorphicTypeValidator.TypeMatcher {
        /// Parts of a login that need no preparation.
        private static final Set<String> WITHOUT_MIX_IN =
                Set.of(
                        "org.springframework.security.core.context.SecurityContextImpl",
                        "java.net.URL");

        @Override
        public boolean match(MapperConfig<?> config, Class<?> type) {
            return config.findMixInClassFor(type) != null
                    || WITHOUT_MIX_IN.contains(type.getName());
        }
    }
}
