package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.analyze.CatalogUpdates;
import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.database.DatabaseOptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs an UPDATE that [CatalogUpdates] has recognized, as the DDL that it stands for.
final class CatalogUpdateDdl {

    private static final Map<String, String> DATABASE_OPTIONS =
            Map.of(
                    "datallowconn",
                    "allow_connections",
                    "datistemplate",
                    "is_template",
                    "datconnlimit",
                    "connection_limit");

    private final DdlStatement ddl;

    CatalogUpdateDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns the number of rows.
    long run(PreparableStmt.UpdateStmt update, BoundParameters parameters) {
        var catalog = ddl.get(update.relation()).relation();
        if (!ddl.permissions().isSuperuser() || catalog.namespace() != BuiltInObjects.PG_CATALOG) {
            throw SqlErrors.denied("permission denied for table " + catalog.name());
        }
        var analyzer = new Analyzer(parameters.declareIn(ddl.analyzer()));
        var query = analyzer.analyze(Objects.requireNonNull(CatalogUpdates.query(update)));
        var _ = parameters.substitute(query);
        var columns =
                update.targetList().stream()
                        .map(target ->
                                Objects.requireNonNull(
                                        catalog.column(String.valueOf(target.name()))))
                        .toList();
        for (int i = 1; i <= columns.size(); i++) {
            var target = query.targets.get(i);
            var value =
                    new Expr.CoerceViaText(
                            target.expression(),
                            columns.get(i - 1).type(),
                            -1,
                            Expr.Form.IMPLICIT_CAST,
                            0);
            query.targets.set(i, target.with(value));
        }
        var rows = ddl.rewrite().select(ddl.rewriteContext(), query);
        for (var row : rows) {
            int oid = ((Number) Objects.requireNonNull(row[0])).intValue();
            for (int i = 1; i < row.length; i++) {
                set(catalog, oid, columns.get(i - 1).name(), row[i]);
            }
        }
        return rows.size();
    }

    private void set(Relation catalog, int oid, String column, @Nullable Object value) {
        if (value == null) {
            throw ValueErrors.nullInColumn(column, catalog.name());
        }
        var option = DATABASE_OPTIONS.get(column);
        if (option == null) {
            setValidated(oid, (Boolean) value);
            return;
        }
        var given =
                new DefElem(
                        null,
                        option,
                        new DefElem.Scalar(new Constant.StringValue(value.toString())),
                        -1);
        var options = new DatabaseOptions(List.of(given), DatabaseOptions.OF_ALTER);
        ddl.put(options.applyTo(Objects.requireNonNull(ddl.view().database(oid))));
    }

    /// Marks a foreign key or a check as not valid. Only VALIDATE CONSTRAINT marks it as valid,
    /// because queries and later DDL rely on the mark.
    private void setValidated(int oid, boolean isValidated) {
        for (var table : ddl.view().relationsMentioning(oid)) {
            for (var constraint : table.constraints()) {
                if (constraint.oid() != oid) {
                    continue;
                }
                if (constraint.isValidated() == isValidated) {
                    return;
                }
                if (!isValidated
                        && (constraint.foreign() != null
                                || constraint.kind() == ConstraintKind.CHECK)) {
                    ddl.lock(table, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
                    var changed = constraint.withIsValidated(false);
                    var draft = new RelationDraft(table);
                    draft.constraints.set(table.constraints().indexOf(constraint), changed);
                    ddl.put(draft.build());
                    return;
                }
            }
        }
        throw SqlException.unsupported("this change of convalidated")
                .withHint("Use ALTER TABLE ... VALIDATE CONSTRAINT.");
    }
}
