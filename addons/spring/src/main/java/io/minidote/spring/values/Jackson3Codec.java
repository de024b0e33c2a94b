package io.minidote.spring.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.minidote.api.Codec;
import io.minidote.spring.values.StoredValues.Holder;
import java.util.regex.Pattern;
import org.springframework.security.jackson.SecurityJacksonModules;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

/// JSON by the Jackson of Boot 4. The mapper is not the program's: that one may hide fields from
/// web clients.
final class Jackson3Codec {

    private Jackson3Codec() {}

    static Codec<Object> of(Pattern trusted) {
        var types = BasicPolymorphicTypeValidator.builder().allowIfSubType(trusted);
        var builder =
                JsonMapper.builder()
                        .findAndAddModules()
                        .addMixIn(Throwable.class, ThrowableForm.class)
                        .changeDefaultVisibility(rules -> rules.withFieldVisibility(Visibility.ANY))
                        .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                        .activateDefaultTyping(
                                types.build(), DefaultTyping.NON_FINAL, JsonTypeInfo.As.PROPERTY);
        var classes = Jackson3Codec.class.getClassLoader();
        if (ClassUtils.isPresent(
                "org.springframework.security.jackson.SecurityJacksonModules", classes)) {
            builder.addModules(SecurityJacksonModules.getModules(classes, types));
        }
        var mapper = builder.build();
        return Codec.of(
                value -> mapper.writeValueAsBytes(new Holder(value)),
                bytes -> mapper.readValue(bytes, Holder.class).value());
    }
}
