package io.minidote.server;

import io.minidote.store.Layout;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the tests of a class once for each layout of buckets. In other classes, a [Cluster] keeps
/// all data in tables.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ClassTemplate
@Execution(ExecutionMode.SAME_THREAD)
@ExtendWith(InEachLayout.Runs.class)
@interface InEachLayout {

    final class Runs implements ClassTemplateInvocationContextProvider {

        static final ThreadLocal<Layout> LAYOUT = ThreadLocal.withInitial(() -> Layout.TABLES);

        @Override
        public boolean supportsClassTemplate(ExtensionContext context) {
            return true;
        }

        @Override
        public Stream<Run> provideClassTemplateInvocationContexts(ExtensionContext context) {
            return Stream.of(
                    new Run("tables", Layout.TABLES),
                    new Run("heap", Layout.VALUES),
                    new Run("tables from the second key on", Layout.TINY));
        }
    }

    record Run(String name, Layout layout) implements ClassTemplateInvocationContext {

        @Override
        public String getDisplayName(int index) {
            return name;
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            BeforeClassTemplateInvocationCallback choose = _ -> Runs.LAYOUT.set(layout);
            AfterClassTemplateInvocationCallback reset = _ -> Runs.LAYOUT.remove();
            return List.of(choose, reset);
        }
    }
}
