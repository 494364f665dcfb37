package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user-defined operator; a row of `pg_operator`.
///
/// @param left 0 for a prefix operator
/// @param function 0 for a shell, which only another operator's COMMUTATOR or NEGATOR has named so
///   far
public record UserOperator(
        int oid,
        int namespace,
        String name,
        int owner,
        int left,
        int right,
        int result,
        int function,
        Hints hints)
        implements CatalogObject {

    /// What the definition tells a planner. The hints are kept for `pg_dump`, but the planner sees
    /// only the operator's function.
    ///
    /// @param commutator an operator that may have been dropped since, or 0; likewise `negator`
    /// @param restrict the oid of a selectivity function, or 0; likewise `join`
    public record Hints(
            int commutator,
            int negator,
            int restrict,
            int join,
            boolean canHash,
            boolean canMerge) {
        public static final Hints NONE = new Hints(0, 0, 0, 0, false, false);

        public Hints withLinks(int newCommutator, int newNegator) {
            return new Hints(newCommutator, newNegator, restrict, join, canHash, canMerge);
        }

        public Hints withEstimators(int newRestrict, int newJoin) {
            return new Hints(commutator, negator, newRestrict, newJoin, canHash, canMerge);
        }
    }

    public static @Nullable UserOperator find(CatalogView catalog, int oid) {
        return (UserOperator) catalog.object(CatalogKeys.object(CatalogPrefix.OPERATOR, oid));
    }

    public static List<UserOperator> all(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.OPERATOR).stream()
                .map(UserOperator.class::cast)
                .toList();
    }

    public UserOperator with(int newNamespace, int newOwner) {
        return new UserOperator(
                oid, newNamespace, name, newOwner, left, right, result, function, hints);
    }

    public UserOperator with(Hints newHints) {
        return new UserOperator(
                oid, namespace, name, owner, left, right, result, function, newHints);
    }

    public ObjectAddress address() {
        return new ObjectAddress(BuiltInObjects.CLASS_OPERATOR, oid, 0);
    }

    /// Returns the name with the argument types, which is unique in its schema.
    String signature() {
        return name + "(" + Integer.toUnsignedString(left) + "," + Integer.toUnsignedString(right);
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.OPERATOR, oid);
    }

    void write(CatalogFieldWriter to) {
        to.number(oid)
                .number(namespace)
                .text(name)
                .number(owner)
                .number(left)
                .number(right)
                .number(result)
                .number(function)
                .number(hints.commutator)
                .number(hints.negator)
                .number(hints.restrict)
                .number(hints.join)
                .flag(hints.canHash)
                .flag(hints.canMerge);
    }

    static UserOperator read(CatalogFieldReader from) {
        return new UserOperator(
                from.number(),
                from.number(),
                from.text(),
                from.number(),
                from.number(),
                from.number(),
                from.number(),
                from.number(),
                new Hints(
                        from.number(),
                        from.number(),
                        from.number(),
                        from.number(),
                        from.flag(),
                        from.flag()));
    }
}
