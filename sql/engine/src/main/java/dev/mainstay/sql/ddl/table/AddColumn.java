package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.MissingValues;
import dev.mainstay.sql.ddl.RowTypeUsers;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Formats;
import java.util.List;

/// ALTER TABLE … ADD COLUMN. Existing rows are not rewritten if one constant value serves for all
/// of them.
final class AddColumn {

    private final AlterTableState table;
    private final DdlStatement ddl;

    AddColumn(AlterTableState table) {
        this.table = table;
        this.ddl = table.ddl;
    }

    void run(AlterTableCmd.AddColumn action) {
        var definition = action.def();
        var name = definition.colname();
        if (table.draft.column(name) != null) {
            var message =
                    "column \"%s\" of relation \"%s\" already exists"
                            .formatted(name, table.draft.name);
            if (!action.missingOk()) {
                throw new SqlException(SqlState.DUPLICATE_COLUMN, message);
            }
            ddl.notice(SqlState.DUPLICATE_COLUMN, message + ", skipping");
            return;
        }
        var columns = new ColumnDdl(ddl, table.naming);
        columns.add(table.draft, definition);
        new NotNullDdl(ddl, table.draft).declare(table.column(name), definition.constraints());
        AlterTableState.withoutErrorPosition(() -> columns.finish(table.draft, definition));
        new RowTypeUsers(ddl, table.draft.rowType).prepareNewColumn(table.draft);
        table.store(columns.sequences);
        if (table.draft.storage != 0) {
            fill(table.column(name), columns.sequences);
        }
        for (var constraint : definition.constraints()) {
            switch (constraint.contype()) {
                case CHECK, PRIMARY, UNIQUE, EXCLUSION, FOREIGN ->
                        table.queue.add(
                                new AlterTableCmd.AddConstraint(withColumn(constraint, name)));
                case NULL, NOTNULL, DEFAULT, IDENTITY, GENERATED -> {}
            }
        }
    }

    /// Gives the existing rows of a child their value for a column that it has from its parent.
    void fillInherited(String name) {
        new RowTypeUsers(ddl, table.draft.rowType).prepareNewColumn(table.draft);
        if (table.draft.storage != 0) {
            fill(table.column(name), List.of());
        }
    }

    private void fill(Column column, List<Relation> sequences) {
        var text = column.defaultText();
        int sequence =
                column.identity() != IdentityKind.NONE
                        ? sequences.getFirst().oid()
                        : InheritanceTree.identitySequence(
                                ddl.view(), table.draft.build(), column.name());
        if (sequence != 0) {
            table.values.put(column.number(), new Expr.NextValue(sequence, column.type()));
            table.needsRewrite = true;
            table.isRewrittenInPostgres = true;
            return;
        }
        if (column.isVirtual()) {
            table.checkNotNullAgain(column);
            return;
        }
        if (column.isGenerated()) {
            table.needsRewrite = true;
            table.isRewrittenInPostgres = true;
            return;
        }
        table.isRewrittenInPostgres |= TypeWidening.isConstrained(column.type(), ddl.view());
        var domain = ddl.view().userType(column.type());
        if (text == null && domain != null && hasConstraints(domain)) {
            table.needsRewrite = true;
            table.values.put(column.number(), value(domain));
            return;
        }
        text = text == null && domain != null ? domain.defaultText() : text;
        if (text == null) {
            fillWithNull(column);
            return;
        }
        var value =
                new Analyzer(ddl.analyzer())
                        .readExpression(
                                text,
                                null,
                                DdlExpressionKind.DEFAULT,
                                column.type(),
                                column.typmod());
        if (new StoredSqlWriter.Stored(text, value, ddl.view()).isVolatile()) {
            table.values.put(column.number(), value);
            table.needsRewrite = true;
            table.isRewrittenInPostgres = true;
            return;
        }
        var constant = ddl.rewrite().evaluate(ddl.rewriteContext(), value);
        var type = ddl.view().type(column.type());
        if (constant == null || type == null) {
            fillWithNull(column);
            return;
        }
        MissingValues.touchEnums(ddl, column);
        table.constants.put(column.number(), value);
        table.draft.change(
                column,
                changed -> changed.withMissing(type.codec().format(constant, Formats.DEFAULT)));
    }

    private void fillWithNull(Column column) {
        if (column.isNotNull()) {
            // The rewrite fails unless the table is empty.
            table.needsRewrite = true;
            table.values.put(
                    column.number(), new Expr.Const(column.type(), column.typmod(), null, 0));
        }
    }

    private boolean hasConstraints(UserType type) {
        return type.kind() == TypeKind.DOMAIN
                && (type.isNotNull()
                        || !type.checks().isEmpty()
                        || ddl.view().userType(type.base()) != null);
    }

    /// Returns the value of a domain column in existing rows: the domain's default or NULL, checked
    /// against its constraints.
    private Expr value(UserType domain) {
        var text = domain.defaultText();
        var value =
                text == null
                        ? new Expr.Const(domain.base(), domain.baseTypmod(), null, 0)
                        : new Analyzer(ddl.analyzer())
                                .readExpression(
                                        text,
                                        null,
                                        DdlExpressionKind.DEFAULT,
                                        domain.base(),
                                        domain.baseTypmod());
        return new Expr.CoerceToDomain(value, domain.oid(), -1, Expr.Form.IMPLICIT_CAST, 0);
    }

    /// Turns a column constraint into the equivalent table constraint.
    private static Constraint withColumn(Constraint constraint, String column) {
        var key = constraint.fk();
        var names = List.of(column);
        var reference = key == null ? null : key.with().fkAttrs(names).fkWithPeriod(false).build();
        return constraint.withKeys(names).withFk(reference);
    }
}
