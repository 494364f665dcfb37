package dev.mainstay.sql.function;

import dev.mainstay.sql.type.Collator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The variants of operators and btree families under a collator. A variant has a negative number
/// in place of an oid, which is valid in this process only and is never stored.
///
/// Sort keys, joins, groups and index conditions all name an operator, so they carry their
/// collation without a field for it. A variant belongs only to the variant of its family. Hence an
/// index or an order of another collation never matches. An operator that does not depend on the
/// collator, such as `=` under a deterministic one, has no variant.
///
/// The numbers belong to the process, not to a node: a variant depends on no catalog, and equal
/// collators share one number. Numbers are never freed, because any plan may still hold one.
public final class CollatedOperators {

    private record Variant(int plain, Collator collator) {}

    private static final Map<Variant, Integer> NUMBERS = new ConcurrentHashMap<>();
    private static final Map<Integer, Variant> VARIANTS = new ConcurrentHashMap<>();

    private CollatedOperators() {}

    /// Returns the operator to use under a collator.
    public static int of(int operator, Collator collator) {
        var plain = collator.equals(Collator.C) ? null : BuiltInOperators.of(plain(operator));
        var function = plain == null ? null : BuiltInProcedures.of(plain.function());
        return function != null && CollatedFunctions.depends(function, collator)
                ? number(plain(operator), collator)
                : plain(operator);
    }

    /// Returns whether an operator takes the collator of LC_CTYPE, and not the one that orders.
    public static boolean usesCtype(int operator) {
        var plain = BuiltInOperators.of(plain(operator));
        var function = plain == null ? null : BuiltInProcedures.of(plain.function());
        return function != null && CollatedFunctions.usesCtype(function);
    }

    /// Returns the btree family that orders by a collator.
    public static int family(int family, Collator collator) {
        return collator.isC() || family == 0 ? family : number(family, collator);
    }

    private static int number(int plain, Collator collator) {
        var variant = new Variant(plain, collator);
        var known = NUMBERS.get(variant);
        return known != null ? known : add(variant);
    }

    private static synchronized int add(Variant variant) {
        return NUMBERS.computeIfAbsent(
                variant,
                _ -> {
                    int number = -2 - VARIANTS.size();
                    VARIANTS.put(number, variant);
                    return number;
                });
    }

    /// Returns the oid behind a variant of an operator or family. An oid stays as it is.
    public static int plain(int number) {
        var variant = number < 0 ? VARIANTS.get(number) : null;
        return variant == null ? number : variant.plain();
    }

    /// Returns the collator of a variant, or "C" for an oid.
    public static Collator collator(int number) {
        var variant = number < 0 ? VARIANTS.get(number) : null;
        return variant == null ? Collator.C : variant.collator();
    }

    /// Returns whether only identical texts are equal for an operator or in a family.
    public static boolean isDeterministic(int number) {
        return collator(number).isDeterministic();
    }

    /// Describes a variant, or returns null if the number is none.
    static BuiltInOperators.@Nullable Operator operator(int number) {
        var variant = VARIANTS.get(number);
        var plain = variant == null ? null : BuiltInOperators.of(variant.plain());
        if (variant == null || plain == null) {
            return null;
        }
        return plain.with()
                .oid(number)
                .commutator(of(plain.commutator(), variant.collator()))
                .negator(of(plain.negator(), variant.collator()))
                .canMerge(false)
                .build();
    }
}
