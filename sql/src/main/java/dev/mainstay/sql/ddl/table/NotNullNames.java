package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import org.jspecify.annotations.Nullable;

/// Tells the user that a NOT NULL constraint does not keep its name. The name that PostgreSQL 18
/// would generate gets no notice, because nobody has chosen it.
record NotNullNames(DdlStatement ddl, String table) {

    void report(TableElement element) {
        if (element instanceof ColumnDef column) {
            column.constraints().stream()
                    .filter(constraint -> constraint.contype() == ConstrType.NOTNULL)
                    .forEach(constraint -> report(column.colname(), constraint.conname()));
        } else if (element instanceof Constraint constraint
                && constraint.contype() == ConstrType.NOTNULL) {
            report(constraint.keys().getFirst(), constraint.conname());
        }
    }

    void report(AlterTableCmd action) {
        if (action instanceof AlterTableCmd.AddColumn(var column, _)) {
            report(column);
        } else if (action instanceof AlterTableCmd.SetNotNull(var column, var name)) {
            report(column, name);
        }
    }

    private void report(String column, @Nullable String name) {
        if (name != null && !name.equals(GeneratedNames.join(table, column, "not_null"))) {
            ddl.notice(
                    "the name \"%s\" of the not-null constraint on column \"%s\" is not kept"
                            .formatted(name, column));
        }
    }
}
