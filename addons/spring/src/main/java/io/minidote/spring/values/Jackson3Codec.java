package io.minidote.spring.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.minidote.api.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.EnumMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.security.jackson.SecurityJacksonModules;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.TypeFactory;

/// JSON by the Jackson of Boot 4. The mapper is not the program's: that one may hide fields from
/// web clients.
final class Jackson3Codec extends TypedJson {

    private final JsonMapper mapper;

    static List<Codec<Object>> styles(Pattern trusted, ClassLoader classes) {
        return List.of(
                new Jackson3Codec(ANY_CLASS, classes, true),
                new Jackson3Codec(trusted, classes, false));
    }

    private Jackson3Codec(Pattern trusted, ClassLoader classes, boolean onlyFields) {
        super(trusted);
        var types = BasicPolymorphicTypeValidator.builder().allowIfSubType(trusted);
        var builder =
                JsonMapper.builder()
                        .typeFactory(TypeFactory.createDefaultInstance().withClassLoader(classes))
                        .findAndAddModules()
                        .addModule(keys())
                        .addMixIn(Throwable.class, ThrowableForm.class)
                        .changeDefaultVisibility(rules -> rules.withFieldVisibility(Visibility.ANY))
                        .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                        .disable(
                                EnumFeature.WRITE_ENUMS_USING_TO_STRING,
                                EnumFeature.READ_ENUMS_USING_TO_STRING)
                        .activateDefaultTyping(
                                types.build(), DefaultTyping.NON_FINAL, JsonTypeInfo.As.PROPERTY);
        // The modules of Spring Security choose numbers for times, which have no zone.
        var asText = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);
        for (var type : List.of(ZonedDateTime.class, OffsetDateTime.class)) {
            builder.withConfigOverride(type, rules -> rules.setFormat(asText));
        }
        if (onlyFields) {
            builder.disable(MapperFeature.USE_ANNOTATIONS)
                    .enable(MapperFeature.PROPAGATE_TRANSIENT_MARKER)
                    .disable(MapperFeature.DETECT_PARAMETER_NAMES)
                    .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .changeDefaultVisibility(rules ->
                            rules.withGetterVisibility(Visibility.NONE)
                                    .withIsGetterVisibility(Visibility.NONE)
                                    .withSetterVisibility(Visibility.NONE))
                    .addModule(new Allocation());
        } else if (ClassUtils.isPresent(
                "org.springframework.security.jackson.SecurityJacksonModules", classes)) {
            builder.addModules(SecurityJacksonModules.getModules(classes, types));
        }
        mapper = builder.build();
    }

    @Override
    public byte[] encode(Object value) {
        return mapper.writeValueAsBytes(Holder.of(value));
    }

    @Override
    Holder read(byte[] json) {
        return mapper.readValue(json, Holder.class);
    }

    @Override
    void forEachTypeId(byte[] json, Consumer<String> action) {
        try (var parser = mapper.createParser(json)) {
            var isTypeId = false;
            for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (isTypeId && token == JsonToken.VALUE_STRING) {
                    action.accept(parser.getString());
                }
                isTypeId =
                        token == JsonToken.START_ARRAY
                                || token == JsonToken.PROPERTY_NAME
                                        && parser.currentName().startsWith("@");
            }
        }
    }

    private SimpleModule keys() {
        return new SimpleModule("minidote-keys")
                .addKeyDeserializer(Object.class, new KeyReader())
                .setSerializerModifier(
                        new ValueSerializerModifier() {
                            @Override
                            public ValueSerializer<?> modifyKeySerializer(
                                    SerializationConfig config,
                                    JavaType type,
                                    BeanDescription.Supplier description,
                                    ValueSerializer<?> usual) {
                                return type.isJavaLangObject() ? new KeyWriter() : usual;
                            }
                        });
    }

    /// Creates the objects of classes without a constructor for JSON.
    private static final class Allocation extends SimpleModule {
        @Override
        public void setupModule(SetupContext context) {
            context.addValueInstantiators(
                    new ValueInstantiators.Base() {
                        @Override
                        public @Nullable ValueInstantiator findValueInstantiator(
                                DeserializationConfig config,
                                BeanDescription.Supplier description) {
                            var type = description.getBeanClass();
                            return lacksConstructor(type) ? new Allocator(type) : null;
                        }
                    });
        }
    }

    private static final class Allocator extends ValueInstantiator.Base {
        Allocator(Class<?> type) {
            super(type);
        }

        @Override
        public boolean canCreateUsingDefault() {
            return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return allocate(getValueClass());
        }
    }

    private final class KeyWriter extends ValueSerializer<Object> {
        @Override
        public void serialize(Object key, JsonGenerator out, SerializationContext context) {
            if (out.currentValue() instanceof EnumMap) { // its name has the class of the keys
                context.findKeySerializer(key.getClass(), null).serialize(key, out, context);
                return;
            }
            try {
                out.writeName(nameOf(key));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private final class KeyReader extends KeyDeserializer {
        @Override
        public Object deserializeKey(String name, DeserializationContext context) {
            try {
                return keyOf(name);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
