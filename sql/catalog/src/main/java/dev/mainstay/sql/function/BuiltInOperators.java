package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.OperatorKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's built-in operators, and those of all extensions. A look-up by a name that a user
/// has written belongs to [OperatorCatalog].
public final class BuiltInOperators {

    private static final BuiltInOperators BUILT_IN = new BuiltInOperators();

    private final Map<Integer, Operator> byOid = new HashMap<>();
    private final Map<String, List<Operator>> byName = new HashMap<>();

    /// A row of `pg_operator`.
    ///
    /// @param left 0 for a prefix operator
    /// @param commutator,negator oids, or 0
    /// @param function the oid of the function that implements the operator
    @Copyable
    public record Operator(
            int oid,
            int namespace,
            String name,
            OperatorKind kind,
            int left,
            int right,
            int result,
            int commutator,
            int negator,
            int function,
            boolean canMerge,
            boolean canHash)
            implements BuiltInOperatorsOperatorBuilder.With {

        /// Returns whether the operator is PostgreSQL's own, so that its name says what it does.
        public boolean isCore() {
            return Integer.compareUnsigned(CollatedOperators.plain(oid), Oids.FIRST_USER_OID) < 0;
        }

        Operator inNamespace(int other) {
            return other == namespace ? this : withNamespace(other);
        }
    }

    private BuiltInOperators() {
        for (var row : Seed.of("pg_operator").rows()) {
            var operator =
                    new Operator(
                            row.oid("oid"),
                            BuiltInObjects.PG_CATALOG,
                            row.text("oprname"),
                            OperatorKind.of(row.letter("oprkind")),
                            row.oid("oprleft"),
                            row.oid("oprright"),
                            row.oid("oprresult"),
                            row.oid("oprcom"),
                            row.oid("oprnegate"),
                            row.oid("oprcode"),
                            row.isTrue("oprcanmerge"),
                            row.isTrue("oprcanhash"));
            byOid.put(operator.oid(), operator);
            byName.computeIfAbsent(operator.name(), _ -> new CheckedList<>()).add(operator);
        }
    }

    public static @Nullable Operator of(int oid) {
        return oid < 0 ? CollatedOperators.operator(oid) : BUILT_IN.byOid.get(oid);
    }

    /// Returns an operator for the planner and the executor. Of a user's operator they learn
    /// nothing: it has no name, commutator or negator, and cannot hash or merge.
    public static Operator get(int oid) {
        if (Integer.compareUnsigned(oid, Oids.FIRST_USER_OID) >= 0 && of(oid) == null) {
            return new Operator(
                    oid,
                    0,
                    "",
                    OperatorKind.INFIX,
                    Oids.ANY,
                    Oids.ANY,
                    Oids.ANY,
                    0,
                    0,
                    0,
                    false,
                    false);
        }
        return Objects.requireNonNull(of(oid), () -> "no operator " + oid);
    }

    static List<Operator> named(String name) {
        return BUILT_IN.byName.getOrDefault(name, List.of());
    }

    /// Returns the operator with exactly these argument types, or null.
    public static @Nullable Operator exact(String name, int left, int right) {
        for (var operator : named(name)) {
            if (operator.left() == left && operator.right() == right) {
                return operator;
            }
        }
        return null;
    }
}
