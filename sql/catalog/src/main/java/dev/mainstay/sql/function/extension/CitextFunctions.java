package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The comparisons of the extension `citext`, and its overloads that search in a text. Each
/// overload calls the function for `text` so that it ignores case.
public final class CitextFunctions {

    private static final Pattern SPECIAL = Pattern.compile("[^a-zA-Z_0-9]");

    private CitextFunctions() {}

    public static void register(Builtins builtins) {
        registerComparisons(builtins);
        for (var row : Seed.ofExtensions("pg_proc").rows()) {
            var function = BuiltInProcedures.get(row.oid("oid"));
            if (function.source().startsWith("#")
                    && function.argumentTypes().contains(Oids.CITEXT)) {
                register(builtins, function.source(), function.name());
            }
        }
    }

    private static void registerComparisons(Builtins builtins) {
        for (var prefix : List.of("citext_", "citext_pattern_")) {
            builtins.two(prefix + "lt", (call, a, b) -> compare(call, a, b) < 0)
                    .two(prefix + "le", (call, a, b) -> compare(call, a, b) <= 0)
                    .two(prefix + "gt", (call, a, b) -> compare(call, a, b) > 0)
                    .two(prefix + "ge", (call, a, b) -> compare(call, a, b) >= 0)
                    .two(prefix + "cmp", (call, a, b) -> Integer.signum(compare(call, a, b)));
        }
        builtins.two("citext_eq", (call, a, b) -> compare(call, a, b) == 0)
                .two("citext_ne", (call, a, b) -> compare(call, a, b) != 0)
                .two("citext_larger", (call, a, b) -> compare(call, a, b) > 0 ? a : b)
                .two("citext_smaller", (call, a, b) -> compare(call, a, b) < 0 ? a : b);
    }

    /// Compares by the argument's codec, which knows the letters that the database folds.
    private static int compare(CallSite call, @Nullable Object a, @Nullable Object b) {
        return call.argumentType(0)
                .codec()
                .compare(StrictArguments.text(a), StrictArguments.text(b));
    }

    private static void register(Builtins builtins, String key, String name) {
        switch (name) {
            case "regexp_match", "regexp_split_to_array" ->
                    builtins.many(key, (call, a) -> core(name, call, a[0], a[1], flags(a, 2)));
            case "regexp_matches", "regexp_split_to_table" ->
                    builtins.rows(
                            key,
                            (call, a) ->
                                    ((Fn.Rows) function(name))
                                            .call(
                                                    call,
                                                    new @Nullable Object[] {
                                                        a[0], a[1], flags(a, 2)
                                                    }));
            case "regexp_replace" ->
                    builtins.many(
                            key,
                            (call, a) ->
                                    core("textregexreplace", call, a[0], a[1], a[2], flags(a, 3)));
            case "replace" ->
                    builtins.many(
                            key,
                            (call, a) ->
                                    core("textregexreplace", call, a[0], quoted(a[1]), a[2], "gi"));
            case "strpos" ->
                    builtins.two(
                            key,
                            (call, a, b) ->
                                    core(
                                            "textpos",
                                            call,
                                            core("lower", call, a),
                                            core("lower", call, b)));
            case "split_part" -> builtins.many(key, CitextFunctions::splitPart);
            case "translate" -> builtins.many(key, CitextFunctions::translate);
            default -> throw new AssertionError(name);
        }
    }

    /// Adds the flag `i`, unless the caller's flags ask for case with `c`.
    private static String flags(@Nullable Object[] arguments, int position) {
        var given = position < arguments.length ? StrictArguments.text(arguments[position]) : "";
        return given.contains("c") ? given : given + "i";
    }

    private static String quoted(@Nullable Object text) {
        return SPECIAL.matcher(StrictArguments.text(text)).replaceAll("\\\\$0");
    }

    private static @Nullable Object splitPart(CallSite call, @Nullable Object[] a) {
        var parts =
                StrictArguments.array(core("regexp_split_to_array", call, a[0], quoted(a[1]), "i"))
                        .elements();
        int number = StrictArguments.int4(a[2]);
        return number >= 1 && number <= parts.length ? parts[number - 1] : null;
    }

    private static @Nullable Object translate(CallSite call, @Nullable Object[] a) {
        var once = core("translate", call, a[0], core("lower", call, a[1]), a[2]);
        return core("translate", call, once, core("upper", call, a[1]), a[2]);
    }

    private static Fn function(String source) {
        return Objects.requireNonNull(Builtins.function(source), source);
    }

    private static @Nullable Object core(
            String source, CallSite call, @Nullable Object... arguments) {
        return Fn.call(function(source), call, arguments);
    }
}
