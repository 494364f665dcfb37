package dev.mainstay.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Skips a test on a machine that lacks one of these outside programs. `bin/test` searches the
/// sources for this annotation, to name the skipped tests before it builds.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Needs.Condition.class)
public @interface Needs {

    /// The programs, by their names in `bin/testing/tools`.
    String[] value();

    /// Asks `bin/testing/tools` once for each program.
    final class Condition implements ExecutionCondition {

        private static final String SCRIPT = "bin/testing/tools";
        private static final Map<String, Boolean> IS_MISSING = new ConcurrentHashMap<>();

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            var missing =
                    context.getElement().map(test -> test.getAnnotation(Needs.class)).stream()
                            .flatMap(needs -> Arrays.stream(needs.value()))
                            .filter(tool -> IS_MISSING.computeIfAbsent(tool, Condition::isMissing))
                            .toList();
            return missing.isEmpty()
                    ? ConditionEvaluationResult.enabled("no program is missing")
                    : ConditionEvaluationResult.disabled("needs " + String.join(", ", missing));
        }

        private static boolean isMissing(String tool) {
            var checkout = Path.of("").toAbsolutePath();
            while (!Files.exists(checkout.resolve(SCRIPT))) {
                checkout = Objects.requireNonNull(checkout.getParent(), "not in a checkout");
            }
            var command = new ProcessBuilder(checkout.resolve(SCRIPT).toString(), "missing", tool);
            try {
                var process = command.start();
                var answer =
                        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (process.onExit().join().exitValue() != 0) {
                    throw new IllegalArgumentException(SCRIPT + " does not know " + tool);
                }
                return !answer.isBlank();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
