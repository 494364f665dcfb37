package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ConstraintKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CHECK constraints of tables.
final class CheckConstraintDdl {

    private final DdlStatement ddl;
    private final GeneratedNames naming;

    CheckConstraintDdl(DdlStatement ddl, GeneratedNames naming) {
        this.ddl = ddl;
        this.naming = naming;
    }

    Constraint add(RelationDraft table, TableElement.Constraint constraint) {
        var written = constraint.rawExpr();
        if (written == null) {
            throw new IllegalStateException("CHECK without an expression");
        }
        var condition =
                new StoredSqlWriter(ddl).condition(written, table.build(), DdlExpressionKind.CHECK);
        return add(table, constraint.conname(), condition, constraint.attributes());
    }

    /// @param name null to generate one
    Constraint add(
            RelationDraft table,
            @Nullable String name,
            StoredSqlWriter.Stored condition,
            TableElement.Attributes attributes) {
        var merged =
                new InheritedColumns(ddl, table)
                        .mergeLocalCheck(
                                name,
                                condition.text(),
                                attributes.isNoInherit(),
                                attributes.isEnforced());
        if (merged != null) {
            return merged;
        }
        var columns = condition.columns();
        var added =
                Constraint.of(ddl.newOid(), name(table, name, columns), ConstraintKind.CHECK)
                        .withColumns(columns)
                        .withExpression(condition.text())
                        .withIsValidated(!attributes.skipValidation())
                        .withIsNoInherit(attributes.isNoInherit())
                        .enforced(attributes.isEnforced());
        table.constraints.add(added);
        table.refer(added.oid(), condition.references(added.oid(), table.oid));
        return added;
    }

    private String name(RelationDraft table, @Nullable String given, List<Integer> columns) {
        if (given == null) {
            var column = columns.size() == 1 ? table.columns.get(columns.getFirst() - 1) : null;
            return naming.constraint(
                    table.name,
                    column == null ? null : column.name(),
                    "check",
                    table.namespace,
                    table.constraintNames());
        }
        for (var other : table.constraints) {
            if (other.kind() == ConstraintKind.CHECK && other.name().equals(given)) {
                throw SqlErrors.duplicateObject(
                        "check constraint \"" + given + "\" already exists");
            }
        }
        table.checkNewConstraintName(given);
        return given;
    }
}
