package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.system.ObjectDependencies;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The actions of ALTER COLUMN for defaults, generation expressions, identity and storage settings.
final class ColumnActions {

    private final AlterTableState table;
    private final DdlStatement ddl;

    ColumnActions(AlterTableState table) {
        this.table = table;
        this.ddl = table.ddl;
    }

    void apply(AlterTableCmd action) {
        switch (action) {
            case AlterTableCmd.ColumnDefault change ->
                    AlterTableState.withoutErrorPosition(() -> setDefault(change));
            case AlterTableCmd.SetExpression set ->
                    AlterTableState.withoutErrorPosition(() -> setExpression(set));
            case AlterTableCmd.DropExpression drop -> dropExpression(drop);
            case AlterTableCmd.SetStatistics(var name, _, int value) ->
                    set(
                            table.column(String.valueOf(name)),
                            "statistics",
                            value < 0 ? null : "" + Math.min(value, 10_000));
            case AlterTableCmd.SetStorage(var name, var storage) -> setStorage(name, storage);
            case AlterTableCmd.SetCompression(var name, var method) -> {
                var column = table.column(name);
                set(column, "compression", ColumnDdl.compression(ddl, column.type(), method));
            }
            case AlterTableCmd.ColumnOptions(var name, var options, var isReset) -> {
                var column = table.column(name);
                table.draft.change(
                        column,
                        draft ->
                                draft.withSettings(
                                        StorageParameters.COLUMN.change(
                                                column.settings(), options, isReset)));
            }
            case AlterTableCmd.AddIdentity add -> addIdentity(add);
            case AlterTableCmd.SetIdentity set -> setIdentity(set);
            case AlterTableCmd.DropIdentity drop -> dropIdentity(drop);
            default -> throw new IllegalArgumentException(action.toString());
        }
    }

    private void setStorage(String name, String storage) {
        var column = table.column(name);
        set(column, "storage", ColumnDdl.storage(ddl, column.type(), storage));
    }

    private void set(Column column, String setting, @Nullable String value) {
        var settings = new HashMap<>(column.settings());
        if (value == null) {
            settings.remove(setting);
        } else {
            settings.put(setting, value);
        }
        table.draft.change(column, draft -> draft.withSettings(settings));
    }

    private void setDefault(AlterTableCmd.ColumnDefault action) {
        var column = table.column(action.name());
        var written = action.def();
        if (column.identity() != IdentityKind.NONE) {
            var error =
                    SqlErrors.syntax(
                            "column \"%s\" of relation \"%s\" is an identity column"
                                    .formatted(column.name(), table.draft.name));
            throw written == null
                    ? error.withHint("Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead.")
                    : error;
        }
        if (column.isGenerated()) {
            var error =
                    SqlErrors.syntax(
                            "column \"%s\" of relation \"%s\" is a generated column"
                                    .formatted(column.name(), table.draft.name));
            throw written == null
                    ? error.withHint(
                            "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead.")
                    : error;
        }
        if (written == null) {
            table.draft.change(column, changed -> changed.withDefaultText(null));
            table.draft.refer(column.number(), List.of());
        } else {
            var value = new StoredSqlWriter(ddl).value(written, column, null);
            ColumnDdl.setDefault(table.draft, column, value);
        }
    }

    private void setExpression(AlterTableCmd.SetExpression action) {
        var column = table.column(action.name());
        if (!column.isGenerated()) {
            throw state(column, "is not a generated column");
        }
        PublishedExpressions.checkChange(ddl, table.before, column);
        new ColumnDdl(ddl, table.naming).generate(table.draft, column, action.def());
        if (!column.isVirtual()) {
            table.values.put(column.number(), new Expr.Const(column.type(), -1, null, 0));
            table.needsRewrite = true;
            table.isRewrittenInPostgres = true;
        }
        table.checkNotNullAgain(column);
        // A check may also read the column through the whole row.
        table.draft.constraints.stream()
                .filter(check -> check.expression() != null)
                .forEach(table::check);
    }

    private void dropExpression(AlterTableCmd.DropExpression action) {
        var column = table.column(action.name());
        if (column.isVirtual()) {
            throw SqlErrors.notSupported(
                            "ALTER TABLE / DROP EXPRESSION is not supported for virtual generated"
                                    + " columns")
                    .withDetail(
                            "Column \"%s\" of relation \"%s\" is a virtual generated column."
                                    .formatted(column.name(), table.draft.name));
        }
        if (!column.isGenerated()) {
            var message =
                    "column \"%s\" of relation \"%s\" is not a stored generated column"
                            .formatted(column.name(), table.draft.name);
            if (!action.missingOk()) {
                throw SqlErrors.wrongState(message);
            }
            ddl.notice(message + ", skipping");
            return;
        }
        table.draft.change(column, changed -> changed.withIsGenerated(false).withDefaultText(null));
        table.draft.refer(column.number(), List.of());
    }

    private SqlException state(Column column, String what) {
        return SqlErrors.wrongState(
                "column \"%s\" of relation \"%s\" %s"
                        .formatted(column.name(), table.draft.name, what));
    }

    private void addIdentity(AlterTableCmd.AddIdentity action) {
        var column = table.column(action.name());
        SequenceOptions.checkType(column.type(), true);
        if (column.notNull().isNotValid()) {
            throw new NotNullActions(table).notValid(column);
        }
        if (!column.isNotNull()) {
            throw state(column, "must be declared NOT NULL before identity can be added");
        }
        if (column.identity() != IdentityKind.NONE) {
            throw state(column, "is already an identity column");
        }
        if (column.defaultText() != null) {
            throw state(column, "already has a default value");
        }
        if (table.draft.build().isPartitioned()
                && action.def().generatedWhen() == IdentityKind.ALWAYS) {
            ddl.backend()
                    .checkRestoredMeaning(
                            "GENERATED ALWAYS on a partitioned table", ddl.bindsPartitions());
        }
        var options = new SequenceOptions(ddl, action.def().options(), true);
        var sequence =
                new SequenceDdl(ddl)
                        .create(
                                table.draft,
                                column.name(),
                                column.number(),
                                options,
                                column.type(),
                                table.naming);
        table.draft.change(
                column,
                changed ->
                        changed.withIdentity(action.def().generatedWhen())
                                .withBindsPartitions(ddl.bindsPartitions()));
        table.store(List.of(sequence));
    }

    private Relation sequence(Column column) {
        var sequence = new SequenceDdl(ddl).of(table.draft.oid, column.number());
        if (sequence == null) {
            throw new IllegalStateException("no sequence behind " + column.name());
        }
        return sequence;
    }

    private void setIdentity(AlterTableCmd.SetIdentity action) {
        var column = table.column(action.name());
        if (column.identity() == IdentityKind.NONE) {
            throw state(column, "is not an identity column");
        }
        var options = new java.util.ArrayList<DefElem>();
        for (var option : action.options()) {
            if (option.defname().equals("generated")) {
                IdentityKind kind = IdentityKind.of(String.valueOf(option.text()).charAt(0));
                boolean binds =
                        ddl.backend().ddlRules() == DdlRules.AUTO
                                ? column.bindsPartitions()
                                : ddl.bindsPartitions();
                table.draft.change(
                        column, changed -> changed.withIdentity(kind).withBindsPartitions(binds));
            } else {
                options.add(option);
            }
        }
        if (!options.isEmpty()) {
            var sequence = sequence(column);
            ddl.put(new SequenceDdl(ddl).alter(sequence, new SequenceOptions(ddl, options, true)));
        }
    }

    private void dropIdentity(AlterTableCmd.DropIdentity action) {
        var column = table.column(action.name());
        if (column.identity() == IdentityKind.NONE) {
            var error = state(column, "is not an identity column");
            if (!action.missingOk()) {
                throw error;
            }
            ddl.notice(error.getMessage() + ", skipping");
            return;
        }
        var sequence = sequence(column);
        var owned = sequence.sequence();
        table.draft.change(column, changed -> changed.withIdentity(IdentityKind.NONE));
        if (owned != null) {
            // The sequence can be dropped only once no column owns it.
            var alone = SequenceDdl.withOwner(sequence, owned, 0, 0);
            ddl.put(alone);
            new ObjectRemoval(ddl)
                    .drop(
                            List.of(ObjectDependencies.relation(alone.oid(), 0)),
                            DropBehavior.RESTRICT);
        }
    }
}
