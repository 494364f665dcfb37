package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The overloads of the extension `citext` that search in a text. Each calls the function for
/// `text` so that it ignores case. The type's comparisons are among those of the other texts.
public final class CitextFunctions {

    private static final Pattern SPECIAL = Pattern.compile("[^a-zA-Z_0-9]");

    private CitextFunctions() {}

    public static void register(Builtins builtins) {
        for (var row : Seed.ofExtensions("pg_proc").rows()) {
            var function = BuiltInProcedures.get(row.oid("oid"));
            if (function.source().startsWith("#")
                    && function.argumentTypes().contains(Oids.CITEXT)) {
                register(builtins, function.source(), function.name());
            }
        }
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
