package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Lquery;
import dev.mainstay.sql.type.Ltree;
import dev.mainstay.sql.type.Ltxtquery;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `ltree`.
public final class LtreeFunctions {

    /// A condition on a path and an operand.
    private interface Test extends BiPredicate<Ltree, Object> {}

    private LtreeFunctions() {}

    public static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins, "ltree_", "", "ltree_cmp", (a, b) -> path(a).compareTo(path(b)));
        builtins.one("nlevel", (_, a) -> path(a).levels())
                .one("ltree2text", (_, a) -> path(a).text())
                .one("text2ltree", (_, a) -> Ltree.parse(text(a)))
                .two("ltree_addltree", (_, a, b) -> path(a).concat(path(b)))
                .two("ltree_addtext", (_, a, b) -> path(a).concat(Ltree.parse(text(b))))
                .two("ltree_textadd", (_, a, b) -> Ltree.parse(text(a)).concat(path(b)))
                .many("subltree", (_, a) -> slice(path(a[0]), int4(a[1]), int4(a[2])))
                .many("subpath", (_, a) -> subpath(a))
                .many(
                        "ltree_index",
                        (_, a) -> index(path(a[0]), path(a[1]), a.length > 2 ? int4(a[2]) : 0))
                .many(
                        "lca",
                        (_, a) ->
                                commonAncestor(Arrays.stream(a).map(LtreeFunctions::path).toList()))
                .one("_lca", (_, a) -> commonAncestor(paths(a)));
        registerSearches(builtins);
    }

    private static void registerSearches(Builtins builtins) {
        Test ancestor = (path, other) -> path.isAncestorOf((Ltree) other);
        Test descendant = (path, other) -> ((Ltree) other).isAncestorOf(path);
        Test pattern = (path, query) -> ((Lquery) query).matches(path);
        Test words = (path, query) -> ((Ltxtquery) query).matches(path);
        addOperators(builtins, "ltree_isparent", "ltree_risparent", ancestor);
        addOperators(builtins, "ltq_regex", "ltq_rregex", pattern);
        addOperators(builtins, "ltxtq_exec", "ltxtq_rexec", words);
        addOperators(
                builtins,
                "lt_q_regex",
                "lt_q_rregex",
                (path, queries) -> patterns(queries).stream().anyMatch(one -> one.matches(path)));
        addSearches(builtins, "_ltree_", "isparent", "r_isparent", ancestor);
        addSearches(builtins, "_ltree_", "risparent", "r_risparent", descendant);
        addSearches(builtins, "_ltq_", "regex", "rregex", pattern);
        addSearches(builtins, "_ltxtq_", "exec", "rexec", words);
        builtins.two("_lt_q_regex", (_, a, b) -> matchesAny(a, b))
                .two("_lt_q_rregex", (_, a, b) -> matchesAny(b, a));
    }

    private static void addOperators(Builtins builtins, String name, String commuted, Test test) {
        builtins.two(name, (_, a, b) -> test.test(path(a), Objects.requireNonNull(b)))
                .two(commuted, (_, a, b) -> test.test(path(b), Objects.requireNonNull(a)));
    }

    /// Registers the operators that ask whether an array has a path that passes the test, and the
    /// operator that returns the first such path.
    private static void addSearches(
            Builtins builtins, String prefix, String name, String commuted, Test test) {
        builtins.two(prefix + name, (_, a, b) -> first(a, test, b) != null)
                .two(prefix + commuted, (_, a, b) -> first(b, test, a) != null)
                .two(prefix + "extract_" + name, (_, a, b) -> first(a, test, b));
    }

    private static Ltree path(@Nullable Object value) {
        return (Ltree) Objects.requireNonNull(value);
    }

    private static List<Ltree> paths(@Nullable Object value) {
        return Ltree.elements(array(value), Ltree.class);
    }

    private static List<Lquery> patterns(@Nullable Object value) {
        return Ltree.elements(array(value), Lquery.class);
    }

    private static @Nullable Ltree first(
            @Nullable Object paths, Test test, @Nullable Object operand) {
        return paths(paths).stream()
                .filter(path -> test.test(path, Objects.requireNonNull(operand)))
                .findFirst()
                .orElse(null);
    }

    private static boolean matchesAny(@Nullable Object paths, @Nullable Object queries) {
        return patterns(queries).stream()
                .anyMatch(query -> paths(paths).stream().anyMatch(query::matches));
    }

    private static Ltree slice(Ltree path, int from, int to) {
        var labels = path.labels();
        if (from < 0 || from >= labels.size() || from > to) {
            throw SqlErrors.invalidParameter("invalid positions");
        }
        return Ltree.of(labels.subList(from, Math.min(to, labels.size())));
    }

    private static Ltree subpath(@Nullable Object[] arguments) {
        var path = path(arguments[0]);
        int levels = path.levels();
        int from = int4(arguments[1]);
        // PostgreSQL counts from the end a second time if the offset lies before the first label.
        for (int i = 0; i < 2 && from < 0; i++) {
            from += levels;
        }
        int length = arguments.length > 2 ? int4(arguments[2]) : levels;
        return slice(path, from, length < 0 ? levels + length : from + length);
    }

    private static int index(Ltree path, Ltree part, int offset) {
        var labels = path.labels();
        var wanted = part.labels();
        int from = offset < 0 ? Math.max(0, labels.size() + offset) : offset;
        for (int at = from; !wanted.isEmpty() && at <= labels.size() - wanted.size(); at++) {
            Interrupts.check();
            if (labels.subList(at, at + wanted.size()).equals(wanted)) {
                return at;
            }
        }
        return -1;
    }

    /// Returns the longest path that lies above all paths and is none of them, or null.
    private static @Nullable Ltree commonAncestor(List<Ltree> paths) {
        List<String> common = null;
        for (var path : paths) {
            Interrupts.check();
            var labels = path.labels();
            if (labels.isEmpty()) {
                return null;
            }
            var above = labels.subList(0, labels.size() - 1);
            int differs = common == null ? -1 : Arrays.mismatch(common.toArray(), above.toArray());
            common = differs < 0 ? above : above.subList(0, differs);
        }
        return common == null ? null : Ltree.of(common);
    }
}
