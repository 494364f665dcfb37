package dev.mainstay.sql.function;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.CollatedCodec;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.IcuLocale;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lists the built-in functions whose results depend on a collation, and implements them for
/// collators other than "C". The plain implementations in [Builtins] know of no locale, and pay
/// nothing for them.
public final class CollatedFunctions {

    /// @param depends whether the plain implementation is wrong for a collator
    /// @param implementation makes the implementation from the plain one
    private record Rule(Predicate<Collator> depends, UnaryOperator<Fn> implementation) {}

    private static final Predicate<Collator> ORDER = Predicate.not(Collator::isC);
    private static final Predicate<Collator> EQUALITY = Predicate.not(Collator::isDeterministic);

    /// A word for `initcap` under [Collator#FULL_CASE].
    private static final Pattern WORD = Pattern.compile("[\\p{IsAlphabetic}\\p{Nd}]++");

    private static final Map<String, Rule> RULES = new HashMap<>();

    /// The sources of the functions that depend on LC_CTYPE. Their plain implementations ask
    /// [CallSite#isAscii].
    private static final Set<String> CTYPE = new HashSet<>();

    static {
        addComparisons();
        addSearches();
        addCaseConversions();
    }

    private CollatedFunctions() {}

    /// Returns whether a function converts case or tests character classes. The searches of
    /// `citext` do, whose sources are their oids.
    public static boolean usesCtype(Procedure function) {
        return CTYPE.contains(function.source())
                || (function.source().startsWith("#")
                        && function.argumentTypes().contains(Oids.CITEXT));
    }

    public static boolean depends(Procedure function, Collator collator) {
        if (collator.isAscii()) {
            return usesCtype(function);
        }
        var rule = RULES.get(function.source());
        return rule != null && rule.depends().test(collator);
    }

    /// Returns whether any collator changes the function.
    public static boolean isListed(Procedure function) {
        return RULES.containsKey(function.source());
    }

    /// Returns the implementation for a call with this collator, which must be in its [CallSite].
    public static @Nullable Fn implementation(Procedure function, Collator collator) {
        var plain = function.implementation();
        var rule = collator.isC() ? null : RULES.get(function.source());
        return plain == null || rule == null || !rule.depends().test(collator)
                ? plain
                : rule.implementation().apply(plain);
    }

    private static void add(String sources, Predicate<Collator> depends, UnaryOperator<Fn> make) {
        for (var source : sources.split(" ", -1)) {
            RULES.put(source, new Rule(depends, make));
        }
    }

    private static void two(String sources, Predicate<Collator> depends, Fn.Two function) {
        add(sources, depends, _ -> function);
    }

    private static void addComparisons() {
        for (var name :
                "text_% name% name%text text%name bpchar% array_% record_% jsonb_% citext_%"
                        .split(" ", -1)) {
            two(name.replace("%", "lt"), ORDER, (call, a, b) -> compare(call, a, b) < 0);
            two(name.replace("%", "le"), ORDER, (call, a, b) -> compare(call, a, b) <= 0);
            two(name.replace("%", "gt"), ORDER, (call, a, b) -> compare(call, a, b) > 0);
            two(name.replace("%", "ge"), ORDER, (call, a, b) -> compare(call, a, b) >= 0);
        }
        for (var name : "text% name% name%text text%name bpchar% array_% record_%".split(" ", -1)) {
            two(name.replace("%", "eq"), EQUALITY, (call, a, b) -> compare(call, a, b) == 0);
            two(name.replace("%", "ne"), EQUALITY, (call, a, b) -> compare(call, a, b) != 0);
        }
        two(
                "bttextcmp btnamecmp btnametextcmp bttextnamecmp bpcharcmp btarraycmp btrecordcmp"
                        + " jsonb_cmp citext_cmp",
                ORDER,
                (call, a, b) -> Integer.signum(compare(call, a, b)));
        for (var type : List.of("text", "bpchar", "array", "citext", "record")) {
            two(type + "_larger", ORDER, (call, a, b) -> compare(call, a, b) > 0 ? a : b);
            two(type + "_smaller", ORDER, (call, a, b) -> compare(call, a, b) < 0 ? a : b);
        }
        add("array_sort array_sort_order array_sort_order_nulls_first", ORDER, plain -> plain);
        add(
                "hashtext hashname hashbpchar",
                EQUALITY,
                _ -> (Fn.One) (call, a) -> HashFunctions.hash(call.collatedType(), a));
        two(
                "hashtextextended hashnameextended hashbpcharextended",
                EQUALITY,
                (call, a, b) ->
                        HashFunctions.hash(call.collatedType(), a, StrictArguments.int8(b)));
        add("width_bucket_array", ORDER, CollatedFunctions::overElements);
        add(
                "arraycontains arraycontained arrayoverlap array_position array_position_start"
                    + " array_positions array_remove array_replace hash_array hash_array_extended",
                EQUALITY,
                CollatedFunctions::overElements);
    }

    static int compare(CallSite call, @Nullable Object a, @Nullable Object b) {
        return call.argumentType(0)
                .codec()
                .compare(Objects.requireNonNull(a), Objects.requireNonNull(b), call.collator());
    }

    /// Calls a function on arrays whose element type has the call's collator.
    private static Fn overElements(Fn plain) {
        return (Fn.Many)
                (call, arguments) -> {
                    @Nullable Object[] given = arguments.clone();
                    for (int i = 0; i < given.length; i++) {
                        if (given[i] instanceof PgArray array) {
                            given[i] = retyped(array, call.collator().applyTo(array.elementType()));
                        }
                    }
                    var result = Fn.call(plain, call, given);
                    return result instanceof PgArray array
                                    && array.elementType().codec() instanceof CollatedCodec codec
                            ? retyped(array, codec.plain())
                            : result;
                };
    }

    private static PgArray retyped(PgArray array, PgType element) {
        return array.withElementType(element);
    }

    /// Adds the searches for parts of a text. Most refuse a nondeterministic collation.
    private static void addSearches() {
        two(
                "textlike namelike",
                EQUALITY,
                (call, a, b) -> search(call, a).isLike(StrictArguments.text(b)));
        two(
                "textnlike namenlike",
                EQUALITY,
                (call, a, b) -> !search(call, a).isLike(StrictArguments.text(b)));
        two("textpos", EQUALITY, (call, a, b) -> search(call, a).position(StrictArguments.text(b)));
        refuse(
                "replace_text split_part text_starts_with text_to_array text_to_array_null"
                        + " text_to_table text_to_table_null",
                "substring searches");
        for (var function : BuiltInProcedures.all()) {
            var source = function.source();
            if (source.matches("regexp_.*|(text|name)(ic)?regex(?!.*support).*")) {
                refuse(source, "regular expressions");
                CTYPE.add(source);
            }
        }
    }

    private static CollatedSearch search(CallSite call, @Nullable Object text) {
        call.collator().checkDeterminate("string comparison");
        return new CollatedSearch(call.collator(), StrictArguments.text(text));
    }

    private static void refuse(String sources, String what) {
        add(
                sources,
                EQUALITY,
                plain ->
                        plain instanceof Fn.Rows
                                ? (Fn.Rows)
                                        (call, _) -> {
                                            throw refusal(call, what);
                                        }
                                : (Fn.Many)
                                        (call, _) -> {
                                            throw refusal(call, what);
                                        });
    }

    private static SqlException refusal(CallSite call, String what) {
        call.collator()
                .checkDeterminate(
                        switch (what) {
                            case "regular expressions" -> "regular expression";
                            case "ILIKE" -> what;
                            default -> "string comparison";
                        });
        return SqlErrors.notSupported("nondeterministic collations are not supported for " + what);
    }

    private static void addCaseConversions() {
        var likes = "texticlike texticnlike nameiclike nameicnlike";
        CTYPE.addAll(List.of(likes.split(" ", -1)));
        for (var name : List.of("upper", "lower", "initcap", "casefold")) {
            CTYPE.add(name);
            add(
                    name,
                    name.equals("casefold")
                            ? CollatedFunctions::hasOwnFolding
                            : Collator::hasOwnCase,
                    _ -> (Fn.One) (call, a) -> converted(call, name, StrictArguments.text(a)));
        }
        add(
                likes,
                Collator::hasOwnCase,
                plain ->
                        (Fn.Two)
                                (call, a, b) -> {
                                    if (!call.collator().isDeterministic()) {
                                        throw refusal(call, "ILIKE");
                                    }
                                    return ((Fn.Two) plain)
                                            .call(
                                                    call,
                                                    converted(
                                                            call, "lower", StrictArguments.text(a)),
                                                    converted(
                                                            call,
                                                            "lower",
                                                            StrictArguments.text(b)));
                                });
    }

    private static boolean hasOwnFolding(Collator collator) {
        return collator.hasOwnCase() || collator.equals(Collator.SIMPLE_CASE);
    }

    private static @Nullable Object converted(CallSite call, String function, String text) {
        if (call.collator().equals(Collator.SIMPLE_CASE)) {
            return IcuLocale.foldSimply(text);
        }
        var icu = call.collator().icu(function + "() function");
        if (call.collator().kind() == Collator.Kind.LIBC) {
            return withDottedI(call, function.equals("casefold") ? "lower" : function, text);
        }
        return switch (function) {
            case "upper" -> icu.upper(text);
            case "lower" -> icu.lower(text);
            case "casefold" -> icu.fold(text);
            default ->
                    call.collator().equals(Collator.FULL_CASE)
                            ? WORD.matcher(text)
                                    .replaceAll(word -> icu.capitalizeWord(word.group()))
                            : icu.capitalize(text);
        };
    }

    /// Converts character by character, as the C library does for Turkish.
    private static String withDottedI(CallSite call, String function, String text) {
        var plain = (Fn.One) Objects.requireNonNull(Builtins.function(function));
        // Each character keeps its position.
        var result = StrictArguments.text(plain.call(call, text)).toCharArray();
        for (int i = 0; i < result.length; i++) {
            if (text.charAt(i) == 'i' && result[i] == 'I') {
                result[i] = 'İ';
            } else if (text.charAt(i) == 'I' && result[i] == 'i') {
                result[i] = 'ı';
            }
        }
        return new String(result);
    }
}
