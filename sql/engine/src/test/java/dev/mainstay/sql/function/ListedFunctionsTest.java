package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.seed.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that every function that `pg_proc` lists is implemented and can be called, or is named as
/// missing in the manual, or cannot be called from SQL in PostgreSQL either.
class ListedFunctionsTest {

    private static final Map<Integer, String> TYPES =
            Seed.of("pg_type").rows().stream()
                    .collect(Collectors.toMap(row -> row.oid("oid"), row -> row.text("typname")));

    /// The types that the manual names as missing: XML and geometry.
    private static final Set<String> MISSING_TYPES =
            Set.of("xml", "point", "lseg", "path", "box", "polygon", "line", "circle");

    /// No SQL expression has a value of these types, so only the server calls their functions.
    private static final Pattern INTERNAL_TYPES =
            Pattern.compile("internal|(event_)?trigger|.*_handler|pg_ddl_command|gbtreekey.*");

    /// PostgreSQL refuses a call of these from SQL: they read or print a pseudo-type or an index's
    /// key, or belong to initdb, pg_upgrade, or the script of an extension.
    private static final Pattern REFUSED =
            Pattern.compile(
                    "any[a-z]*_(in|out)|shell_(in|out)|binary_upgrade_.*"
                            + "|gtsvectorin|(gtrgm|ghstore|ltree_gist|brin_.*_summary)_in"
                            + "|pg_stop_making_pinned_objects|pg_extension_config_dump");

    /// The errors 0A000 and XX000 with which PostgreSQL refuses the same arguments.
    private static final Pattern REFUSALS_OF_POSTGRES =
            Pattern.compile(
                    String.join(
                            "|",
                            "0A000 cannot accept a value of type",
                            "0A000 acl\\w+ is no longer supported",
                            "0A000 extension .* is not available",
                            "0A000 identifying an object of class 0 ",
                            "0A000 cannot enable failover for a temporary",
                            "XX000 .*expected (\\d-element \\w+|state) array",
                            "XX000 cache lookup failed for text search",
                            "XX000 could not open relation with OID 0",
                            "XX000 unrecognized object type abbreviation",
                            "XX000 variadic arguments must be name"));

    /// A missing feature, an internal error, or a call that has not reached its function.
    private static final Pattern FAULT =
            Pattern.compile("! (0A000|XX|42725|42883 function \\S+\\.|42809 .*(OVER|WITHIN))");

    /// These functions need other nodes, so the tests of the server call them.
    private static final Set<String> OF_SEVERAL_NODES =
            Set.of("replace_member", "promote_member", "remove_member", "cancel", "terminate");

    private static final List<Procedure> LISTED =
            Seed.of("pg_proc").rows().stream()
                    .map(row -> BuiltInProcedures.get(row.oid("oid")))
                    .toList();

    @Test
    void everyFunction_isImplemented_orNamedAsMissing_orInternal() throws IOException {
        var missing = namedAsMissing();

        var unexplained =
                LISTED.stream()
                        .filter(function -> !isImplemented(function) && !isInternal(function))
                        .filter(function -> types(function).noneMatch(MISSING_TYPES::contains))
                        .map(Procedure::name)
                        .filter(name -> missing.stream().noneMatch(name::matches));

        assertThat(unexplained).isEmpty();
    }

    @Test
    void everyFunctionThatTheManualNamesAsMissing_isListedAndNotImplemented() throws IOException {
        assertThat(namedAsMissing())
                .isNotEmpty()
                .allMatch(pattern ->
                        LISTED.stream()
                                .anyMatch(
                                        one -> !isImplemented(one) && one.name().matches(pattern)));
    }

    @Test
    void everyCall_works_orGivesAnErrorOfSql_orIsNamedAsMissing() throws IOException {
        var missing = Pattern.compile(String.join("|", namedAsMissing()));
        var faults = new ArrayList<String>();
        int answered = 0;
        try (var server = new MemoryServer();
                var session = server.connect()) {
            assertThat(session.ask(SampleCalls.setup())).doesNotContain("! ");
            for (var function : LISTED) {
                if (types(function).anyMatch(INTERNAL_TYPES.asMatchPredicate())
                        || OF_SEVERAL_NODES.contains(function.name())) {
                    continue;
                }
                boolean isMissing =
                        missing.matcher(function.name()).matches()
                                || REFUSED.matcher(function.name()).matches()
                                || types(function).anyMatch(MISSING_TYPES::contains);
                var answers = new ArrayList<String>();
                for (var call : SampleCalls.of(function, TYPES)) {
                    var answer = ask(session, call);
                    answers.add(answer);
                    if (FAULT.matcher(answer).find()
                            && !(isMissing && answer.contains("! 0A000"))
                            && !REFUSALS_OF_POSTGRES.matcher(answer).find()) {
                        faults.add(call + ": " + answer);
                    }
                }
                answered += answers.stream().anyMatch(one -> !one.contains("! ")) ? 1 : 0;
            }
        }

        assertThat(faults).isEmpty();
        assertThat(answered).as("functions that accept a sample").isGreaterThan(2_500);
    }

    /// Turns a failed assertion into an answer, so that one run shows all faults.
    private static String ask(Server.Connection session, String call) {
        try {
            return session.ask(call);
        } catch (AssertionError e) {
            session.ask("rollback");
            return "! XX000 " + e + " " + e.getStackTrace()[0];
        }
    }

    /// Returns the names in the manual's table as regular expressions.
    private static List<String> namedAsMissing() throws IOException {
        return Files.readAllLines(Path.of("../../docs/reference/sql.md")).stream()
                .dropWhile(line -> !line.equals("### Missing functions"))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(line -> Pattern.compile("`([^`]+)`").matcher(line).results())
                .map(name -> name.group(1).replace("*", ".*"))
                .toList();
    }

    /// The executor itself computes window functions and hypothetical-set aggregates.
    private static boolean isImplemented(Procedure function) {
        return function.implementation() != null
                || Builtins.aggregate(function.oid()) != null
                || BuiltInProcedures.named(function.name()).stream()
                        .anyMatch(other -> other.kind() == RoutineKind.WINDOW);
    }

    private static boolean isInternal(Procedure function) {
        return types(function).anyMatch(INTERNAL_TYPES.asMatchPredicate())
                || REFUSED.matcher(function.name()).matches();
    }

    private static Stream<String> types(Procedure function) {
        return Stream.concat(function.argumentTypes().stream(), Stream.of(function.returnType()))
                .map(oid -> TYPES.getOrDefault(oid, ""));
    }
}
