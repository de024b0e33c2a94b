package io.minidote.spring.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.ValueInstantiators;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.minidote.api.Codec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.security.jackson2.SecurityJackson2Modules;
import org.springframework.util.ClassUtils;

/// The JSON of [Jackson3Codec] by the Jackson of Boot 3.
final class Jackson2Codec extends TypedJson {

    private final JsonMapper mapper;

    static List<Codec<Object>> styles(Pattern trusted, ClassLoader classes) {
        return List.of(
                new Jackson2Codec(ANY_CLASS, classes, true),
                new Jackson2Codec(trusted, classes, false));
    }

    @SuppressWarnings("removal") // Spring Security 6 has only these modules
    private Jackson2Codec(Pattern trusted, ClassLoader classes, boolean onlyFields) {
        super(trusted);
        var builder =
                JsonMapper.builder()
                        .typeFactory(TypeFactory.defaultInstance().withClassLoader(classes))
                        .findAndAddModules()
                        .addModule(keys())
                        .addMixIn(Throwable.class, ThrowableForm.class)
                        .visibility(PropertyAccessor.FIELD, Visibility.ANY)
                        .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID);
        if (onlyFields) {
            builder.disable(MapperFeature.USE_ANNOTATIONS)
                    .enable(MapperFeature.PROPAGATE_TRANSIENT_MARKER)
                    .visibility(PropertyAccessor.GETTER, Visibility.NONE)
                    .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
                    .visibility(PropertyAccessor.SETTER, Visibility.NONE)
                    .addModule(new Allocation());
        }
        mapper = builder.build();
        var types =
                BasicPolymorphicTypeValidator.builder()
                        .allowIfSubType(trusted)
                        .allowIfSubType(new SecurityClasses());
        mapper.activateDefaultTyping(
                types.build(), ObjectMapper.DefaultTyping.NON_FINAL, JsonTypeInfo.As.PROPERTY);
        if (!onlyFields
                && ClassUtils.isPresent(
                        "org.springframework.security.jackson2.SecurityJackson2Modules", classes)) {
            mapper.registerModules(SecurityJackson2Modules.getModules(classes));
            removeMixInsOfViews();
        }
    }

    /// Spring Security reads unmodifiable views without their declared types: a `Long` would come
    /// back as an `Integer`, and a key as a text. Jackson itself reads them correctly.
    private void removeMixInsOfViews() {
        Stream.of(
                        Collections.unmodifiableList(new ArrayList<>()),
                        Collections.unmodifiableSet(new HashSet<>()),
                        Collections.unmodifiableMap(new HashMap<>()))
                .forEach(view -> mapper.addMixIn(view.getClass(), null));
    }

    @Override
    public byte[] encode(Object value) throws IOException {
        return mapper.writeValueAsBytes(Holder.of(value));
    }

    @Override
    Holder read(byte[] json) throws IOException {
        return mapper.readValue(json, Holder.class);
    }

    @Override
    void forEachTypeId(byte[] json, Consumer<String> action) throws IOException {
        try (var parser = mapper.createParser(json)) {
            var isTypeId = false;
            for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (isTypeId && token == JsonToken.VALUE_STRING) {
                    action.accept(parser.getText());
                }
                isTypeId =
                        token == JsonToken.START_ARRAY
                                || token == JsonToken.FIELD_NAME
                                        && parser.currentName().startsWith("@");
            }
        }
    }

    private SimpleModule keys() {
        return new SimpleModule("minidote-keys")
                .addKeyDeserializer(Object.class, new KeyReader())
                .setSerializerModifier(
                        new BeanSerializerModifier() {
                            @Override
                            public JsonSerializer<?> modifyKeySerializer(
                                    SerializationConfig config,
                                    JavaType type,
                                    BeanDescription description,
                                    JsonSerializer<?> usual) {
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
                        public ValueInstantiator findValueInstantiator(
                                DeserializationConfig config,
                                BeanDescription description,
                                ValueInstantiator usual) {
                            var type = description.getBeanClass();
                            return lacksConstructor(type) ? new Allocator(type) : usual;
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

    private final class KeyWriter extends JsonSerializer<Object> {
        @Override
        public void serialize(Object key, JsonGenerator out, SerializerProvider context)
                throws IOException {
            if (out.currentValue() instanceof EnumMap) { // its name has the class of the keys
                context.findKeySerializer(key.getClass(), null).serialize(key, out, context);
            } else {
                out.writeFieldName(nameOf(key));
            }
        }
    }

    private final class KeyReader extends KeyDeserializer {
        @Override
        public Object deserializeKey(String name, DeserializationContext context)
                throws IOException {
            return keyOf(name);
        }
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
