package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table constraint; a row of `pg_constraint`.
///
/// @param index the index that enforces it; for a foreign key, the referenced table's unique index
/// @param expression the condition of a CHECK, as SQL
/// @param foreign the details of a foreign key, else null
/// @param isEnforced false for NOT ENFORCED. Such a constraint is never validated
@Copyable
public record Constraint(
        int oid,
        String name,
        ConstraintKind kind,
        List<Integer> columns,
        int index,
        @Nullable String expression,
        @Nullable ForeignKey foreign,
        boolean isDeferrable,
        boolean isDeferred,
        boolean isValidated,
        boolean isNoInherit,
        boolean isEnforced)
        implements ConstraintBuilder.With {

    public Constraint {
        columns = List.copyOf(columns);
    }

    /// Returns a new, validated constraint without columns, which children do not inherit.
    public static Constraint of(int oid, String name, ConstraintKind kind) {
        return new Constraint(
                oid, name, kind, List.of(), 0, null, null, false, false, true, true, true);
    }

    /// Returns the constraint as enforced or not. One that is not enforced is not valid either.
    public Constraint enforced(boolean isWanted) {
        return withIsEnforced(isWanted).withIsValidated(isWanted && isValidated);
    }

    /// Returns whether this is a foreign key with PERIOD.
    public boolean hasPeriod() {
        return foreign != null && foreign.hasPeriod();
    }

    /// The table and columns that a foreign key refers to, and its actions.
    ///
    /// @param hasPeriod whether the last column is a PERIOD, which the parents together must cover
    @Copyable
    public record ForeignKey(
            int table,
            List<Integer> columns,
            ForeignKeyAction onUpdate,
            ForeignKeyAction onDelete,
            ForeignKeyMatch match,
            List<Integer> setColumns,
            boolean hasPeriod)
            implements ConstraintForeignKeyBuilder.With {}
}
