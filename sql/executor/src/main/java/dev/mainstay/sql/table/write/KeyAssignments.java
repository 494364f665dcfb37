package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OmittedColumns;
import dev.mainstay.sql.table.write.ForeignKeyChecks.Reference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The SET list of the UPDATE that a referential action stands for. Each value passes the
/// assignment cast to its column, and so the column's length and domain.
final class KeyAssignments {

    /// The columns of the referencing table that are set; none for ON DELETE CASCADE.
    final List<Integer> columns;

    private final Relation parent;
    private final Reference reference;
    private final @Nullable Object @Nullable [] key;
    private final ForeignKeyAction action;
    private final Execution execution;

    /// One for each column, over the parent's new key. Compiled at the first child.
    private final List<Evaluator> values = new ArrayList<>();

    /// @param key the parent's new key, or null if its row was deleted
    KeyAssignments(
            Relation parent,
            Reference reference,
            @Nullable Object @Nullable [] key,
            ForeignKeyAction action,
            Execution execution) {
        this.parent = parent;
        this.reference = reference;
        this.key = key;
        this.action = action;
        this.execution = execution;
        var listed = ForeignKeyChecks.foreign(reference).setColumns();
        // The column list belongs to ON DELETE.
        boolean isListed = key == null && (action == ForeignKeyAction.CASCADE || !listed.isEmpty());
        columns = isListed ? listed : reference.constraint().columns();
        if (action != ForeignKeyAction.SET_DEFAULT) {
            columns.forEach(
                    column -> checkAssignable(reference.child(), reference.child().column(column)));
        }
    }

    private void checkAssignable(Relation table, Column column) {
        if (InheritanceTree.obeyedIdentity(execution.env().catalog(), table, column)
                == IdentityKind.ALWAYS) {
            throw new SqlException(
                            SqlState.GENERATED_ALWAYS,
                            "column \"%s\" can only be updated to DEFAULT".formatted(column.name()))
                    .withDetail(
                            "Column \"%s\" is an identity column defined as GENERATED ALWAYS."
                                    .formatted(column.name()));
        }
    }

    /// Sets the columns in a row of the referencing table or of one of its partitions.
    void applyTo(@Nullable Object[] row, ColumnMap numbers) {
        for (int i = 0; i < columns.size(); i++) {
            if (i == values.size()) {
                values.add(Evaluators.compile(value(i), execution));
            }
            row[numbers.inChild(columns.get(i)) - 1] =
                    values.get(i).value(key == null ? Evaluator.NO_ROW : key, Evaluator.NO_ROW);
        }
    }

    private Expr value(int place) {
        var rules = execution.env().engine().tableRules();
        var target = reference.child().column(columns.get(place));
        if (action == ForeignKeyAction.CASCADE) {
            var source = parent.column(ForeignKeyChecks.foreign(reference).columns().get(place));
            var value = new Expr.Slot(0, place, source.type(), source.typmod());
            boolean isSame = source.type() == target.type() && source.typmod() == target.typmod();
            return isSame ? value : rules.assigned(value, target);
        }
        var byDefault =
                action == ForeignKeyAction.SET_DEFAULT
                        ? rules.defaultOf(reference.child(), target.number())
                        : null;
        return byDefault != null ? byDefault : OmittedColumns.value(target, execution.catalog());
    }
}
