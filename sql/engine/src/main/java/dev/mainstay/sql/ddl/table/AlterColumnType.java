package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ColumnBuilder;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RowTypeUsers;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.index.CreateIndex;
import dev.mainstay.sql.ddl.index.ExclusionDdl;
import dev.mainstay.sql.ddl.index.IndexCollations;
import dev.mainstay.sql.ddl.index.OperatorClasses;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// ALTER COLUMN … TYPE: changes the column, its default, the indexes and checks over it, and its
/// values.
final class AlterColumnType {

    private final AlterTableState table;
    private final DdlStatement ddl;

    AlterColumnType(AlterTableState table) {
        this.table = table;
        this.ddl = table.ddl;
    }

    void run(AlterTableCmd.AlterColumnType action) {
        var column = table.column(action.name());
        new RowTypeUsers(ddl, table.draft.rowType).check(table.draft);
        var written = action.def().typeName();
        if (written == null) {
            throw new IllegalStateException("TYPE without a type");
        }
        if (column.isGenerated() && action.def().rawDefault() != null) {
            throw new SqlException(
                            SqlState.INVALID_COLUMN_DEFINITION,
                            "cannot specify USING when altering type of generated column")
                    .withDetail("Column \"%s\" is a generated column.".formatted(column.name()));
        }
        var changed = column.with();
        var collation = action.def().collClause();
        var columns = new ColumnDdl(ddl, table.naming);
        AlterTableState.withoutErrorPosition(
                () -> columns.setType(table.draft, changed, written, collation));
        var former = table.before.column(action.name());
        if (former != null && former.identity() != IdentityKind.NONE) {
            SequenceOptions.checkType(changed.type(), true);
        }
        if (column.identity() != IdentityKind.NONE) {
            new SequenceDdl(ddl).setType(column, table.draft.oid, changed.type());
        }
        if (table.draft.kind == RelationKind.COMPOSITE_TYPE) {
            // No table stores values of the type, so nothing has to be cast.
            checkUnused(column);
            table.draft.columns.set(column.number() - 1, changed.build());
            return;
        }
        // All actions see the rows as they were before the statement.
        var value =
                column.isVirtual()
                        ? null
                        : value(column, changed, action.def().rawDefault(), table.before);
        checkUnused(column);
        changeDefault(column, changed);
        changed.missing(null);
        table.draft.columns.set(column.number() - 1, changed.build());
        if (value == null) {
            table.checkNotNullAgain(column);
        } else if (!new TypeWidening(column, isUtc(column)).keepsValues(value)) {
            table.values.put(column.number(), value);
            table.needsRewrite = true;
            table.isRewrittenInPostgres |=
                    !new TypeWidening(column, true).mayKeepValuesInPostgres(value, ddl.view());
        } else {
            changed.missing(column.missing());
            table.draft.columns.set(column.number() - 1, changed.build());
        }
        var keys = new ForeignKeyDdl(ddl, table.naming);
        var draft = table.draft.build();
        // As in PostgreSQL. A weaker lock would deadlock when the other column is altered next.
        keys.lockKeysOver(draft, List.of(column.number()), TableLockMode.ACCESS_EXCLUSIVE);
        keys.checkTypes(draft);
        if (table.draft.storage != 0 || table.draft.partitionKey != null) {
            AlterTableState.withoutErrorPosition(() -> rebuildTexts(column.number()));
        }
    }

    private VirtualColumns virtualColumns() {
        var analyzer = new Analyzer(ddl.analyzer());
        return new VirtualColumns(
                table.before,
                (own, sql, type, typmod) ->
                        analyzer.readExpression(
                                sql, own, DdlExpressionKind.GENERATED, type, typmod));
    }

    private void checkUnused(Column column) {
        var node = ObjectDependencies.relation(table.draft.oid, column.number());
        for (var edge : ObjectDependencies.around(table.draft.oid, ddl.view())) {
            if (!edge.on().equals(node)) {
                continue;
            }
            var dependent = edge.dependent();
            var user =
                    switch (dependent.catalog()) {
                        case ObjectDependencies.CLASS_RULE -> "by a view or rule";
                        case BuiltInObjects.CLASS_PROCEDURE -> "by a function or procedure";
                        case BuiltInObjects.CLASS_TRIGGER -> "in a trigger definition";
                        case BuiltInObjects.CLASS_POLICY -> "in a policy definition";
                        case BuiltInObjects.CLASS_PUBLICATION_TABLE ->
                                "by a publication WHERE clause";
                        default -> null;
                    };
            if (user != null) {
                throw SqlErrors.notSupported("cannot alter type of a column used " + user)
                        .withDetail(
                                "%s depends on column \"%s\""
                                        .formatted(
                                                new ObjectDescriptions(ddl.view()).of(dependent),
                                                column.name()));
            }
        }
        for (var other : table.draft.columns) {
            boolean uses =
                    other.isGenerated()
                            && table.draft.references.stream()
                                    .anyMatch(r ->
                                            r.dependent() == other.number()
                                                    && r.catalog() == BuiltInObjects.CLASS_RELATION
                                                    && r.object() == table.draft.oid
                                                    && r.column() == column.number());
            if (uses) {
                throw SqlErrors.notSupported(
                                "cannot alter type of a column used by a generated column")
                        .withDetail(
                                "Column \"%s\" is used by generated column \"%s\"."
                                        .formatted(column.name(), other.name()));
            }
        }
    }

    /// Returns the expression that computes the column's new value from the old row.
    private Expr value(
            Column column,
            ColumnBuilder changed,
            @org.jspecify.annotations.Nullable Expression using,
            Relation old) {
        var source =
                using == null ? new Expression.ColumnRef(List.of(column.name()), false, -1) : using;
        try {
            var value =
                    new Analyzer(ddl.analyzer())
                            .analyzeExpression(
                                    source,
                                    old,
                                    DdlExpressionKind.TRANSFORM,
                                    changed.type(),
                                    changed.typmod());
            return virtualColumns().expand(value);
        } catch (SqlException e) {
            if (e.state() != SqlState.CANNOT_COERCE) {
                throw e;
            }
            var type = ddl.view().type(changed.type());
            var name = type == null ? "???" : TypeNames.format(type, changed.typmod());
            if (using != null) {
                throw SqlErrors.typeMismatch(
                                ("result of USING clause for column \"%s\" cannot be cast"
                                                + " automatically to type %s")
                                        .formatted(column.name(), typeName(changed.type())))
                        .withHint("You might need to add an explicit cast.");
            }
            throw SqlErrors.typeMismatch(
                            "column \"%s\" cannot be cast automatically to type %s"
                                    .formatted(column.name(), typeName(changed.type())))
                    .withHint(
                            "You might need to specify \"USING %s::%s\"."
                                    .formatted(IdentifierQuoting.quote(column.name()), name));
        }
    }

    private String typeName(int oid) {
        return new StoredSqlWriter(ddl).typeName(oid);
    }

    private void changeDefault(Column column, ColumnBuilder changed) {
        var text = column.defaultText();
        if (text == null) {
            return;
        }
        var relation = column.isGenerated() ? table.before : null;
        var kind = column.isGenerated() ? DdlExpressionKind.GENERATED : DdlExpressionKind.DEFAULT;
        var analyzer = new Analyzer(ddl.analyzer());
        var old = analyzer.readForDeparse(text, relation, kind, column.type(), column.typmod());
        var value = analyzer.reassigned(old, changed.type(), changed.typmod());
        if (value == null) {
            throw SqlErrors.typeMismatch(
                    "%s for column \"%s\" cannot be cast automatically to type %s"
                            .formatted(
                                    column.isGenerated() ? "generation expression" : "default",
                                    column.name(),
                                    typeName(changed.type())));
        }
        changed.defaultText(ddl.deparser().expression(value, relation));
    }

    /// Returns whether a timestamp column can gain or lose its time zone without a rewrite. The
    /// value for older rows is text, and index expressions may give other results.
    private boolean isUtc(Column column) {
        var zone = String.valueOf(ddl.context.env().setting("TimeZone"));
        return List.of("UTC", "Etc/UTC", "GMT").contains(zone)
                && column.missing() == null
                && table.draft.references.stream()
                        .noneMatch(used ->
                                used.column() == column.number()
                                        && table.before.index(used.dependent()) != null);
    }

    /// Analyzes the indexes and checks over the column again, for its new type.
    private void rebuildTexts(int column) {
        var relation = table.draft.build();

        table.draft.constraints.replaceAll(constraint -> {
            var check = constraint.expression();
            if (check == null || !constraint.columns().contains(column)) {
                return constraint;
            }
            var again = new StoredSqlWriter(ddl).retyped(check, relation, DdlExpressionKind.CHECK);
            table.draft.refer(constraint.oid(), again.references(constraint.oid(), relation.oid()));
            var worded = constraint.withExpression(again.text());
            table.check(worded);
            return worded;
        });
        table.draft.indexes.replaceAll(
                index -> isOver(index, column) ? withNewType(index, column, relation) : index);
        new StatisticsDdl(ddl).retype(relation, column);
    }

    /// Two collations may have the same order, and differ in case and character classes.
    private boolean hasOtherCollator(Column now) {
        var collations = CollationCatalog.of(ddl.view());
        var old = table.before.column(now.number());
        return !collations
                        .collator(old.type(), old.collation())
                        .equals(collations.collator(now.type(), now.collation()))
                || !collations
                        .ctype(collations.collation(old))
                        .equals(collations.ctype(collations.collation(now)));
    }

    private boolean isOver(Index index, int column) {
        var use =
                new Reference(index.oid(), BuiltInObjects.CLASS_RELATION, table.draft.oid, column);
        return table.draft.references.contains(use)
                || index.parts().stream().anyMatch(part -> part.column() == column);
    }

    private int operatorClass(Part part, int type) {
        return type == part.type()
                ? part.operatorClass()
                : OperatorClasses.retyped(part, type, ddl.view());
    }

    private Part retyped(Part part, @Nullable String expression, int type, int collation) {
        int operatorClass = operatorClass(part, type);
        var collator = IndexCollations.collator(type, collation, operatorClass, ddl.view());
        table.needsRewrite |= !collator.equals(part.collator());
        // Another class may have other tokens for the same values.
        table.needsRewrite |=
                operatorClass != part.operatorClass()
                        && OperatorClass.of(operatorClass).method() != IndexMethod.BTREE;
        return new Part(
                part.column(),
                expression,
                IndexCollations.keyType(type, operatorClass, ddl.view()),
                part.isDescending(),
                part.areNullsFirst(),
                operatorClass,
                collation,
                part.keyVersion(),
                collator);
    }

    private Part retyped(Part part, StoredSqlWriter.Stored key, Relation relation) {
        var expression = Objects.requireNonNull(part.expression());
        int type = key.expression().type();
        var analyzer = new Analyzer(ddl.analyzer());
        var old = analyzer.readForDeparse(expression, table.before, DdlExpressionKind.INDEX, 0, -1);
        int derived = analyzer.collationOf(key.expression(), relation);
        boolean isOwn = part.collation() != analyzer.collationOf(old, table.before);
        boolean isCollatable = CollationCatalog.of(ddl.view()).ofType(type) != 0;
        return retyped(part, key.text(), type, isOwn && isCollatable ? part.collation() : derived);
    }

    private Index withNewType(Index index, int column, Relation relation) {
        var parts = new ArrayList<Part>();
        var references = new ArrayList<Reference>();
        for (var part : index.parts()) {
            var expression = part.expression();
            if (part.column() == column) {
                var now = relation.column(column);
                if (index.isTemporal() && part.equals(index.parts().getLast())) {
                    ExclusionDdl.checkPeriod(now.name(), now.type(), ddl);
                }
                // A key keeps a collation that was written for it.
                boolean isOwn = part.collation() != table.before.column(column).collation();
                parts.add(
                        retyped(
                                part,
                                null,
                                now.type(),
                                isOwn && now.collation() != 0
                                        ? part.collation()
                                        : now.collation()));
            } else if (expression != null) {
                var key =
                        new StoredSqlWriter(ddl)
                                .retyped(expression, relation, DdlExpressionKind.INDEX);
                CreateIndex.requireImmutable(key, "index expression");
                references.addAll(key.references(index.oid(), relation.oid()));
                parts.add(retyped(part, key, relation));
            } else {
                parts.add(part);
            }
        }
        var predicate = index.predicate();
        if (predicate != null) {
            var condition =
                    new StoredSqlWriter(ddl)
                            .retyped(predicate, relation, DdlExpressionKind.INDEX_PREDICATE);
            CreateIndex.requireImmutable(condition, "index predicate");
            references.addAll(condition.references(index.oid(), relation.oid()));
            predicate = condition.text();
        }
        // Expressions and the predicate may compare or convert by the column's collation.
        table.needsRewrite |= !references.isEmpty() && hasOtherCollator(relation.column(column));
        // Another overload may compute other keys from the same values.
        table.needsRewrite |=
                references.stream()
                        .anyMatch(used ->
                                used.catalog() == BuiltInObjects.CLASS_PROCEDURE
                                        && !table.draft.references.contains(used));
        table.draft.refer(index.oid(), references);
        return index.withParts(parts)
                .withPredicate(predicate)
                .withExclusionOperators(ExclusionDdl.retyped(index, parts, ddl));
    }
}
