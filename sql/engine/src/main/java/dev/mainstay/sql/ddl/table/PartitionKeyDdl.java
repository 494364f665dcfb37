package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.analyze.Mutability;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableElement.PartitionElem;
import dev.mainstay.sql.ast.TableElement.PartitionSpec;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.ddl.index.CreateIndex;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.PartitionHash;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// PARTITION BY, and the rules that a partitioned table's key sets for its other parts. The key's
/// references have the table's own oid as their dependent.
final class PartitionKeyDdl {
    private static final int PARTS_MAX = 32;

    private final DdlStatement ddl;
    private final RelationDraft table;

    PartitionKeyDdl(DdlStatement ddl, RelationDraft table) {
        this.ddl = ddl;
        this.table = table;
    }

    /// Makes a new table a partitioned one.
    void define(PartitionSpec written) {
        if (written.partParams().size() > PARTS_MAX) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS, "cannot partition using more than 32 columns");
        }
        var strategy =
                switch (written.strategy().toLowerCase(Locale.ROOT)) {
                    case "hash" -> PartitionKey.Strategy.HASH;
                    case "list" -> PartitionKey.Strategy.LIST;
                    case "range" -> PartitionKey.Strategy.RANGE;
                    default ->
                            throw SqlErrors.invalidParameter(
                                    "unrecognized partitioning strategy \""
                                            + written.strategy()
                                            + "\"");
                };
        if (strategy == PartitionKey.Strategy.LIST && written.partParams().size() > 1) {
            throw SqlErrors.invalidObject(
                    "cannot use \"list\" partition strategy with more than one column");
        }
        if (!table.options.isEmpty()) {
            throw noParameter(table.options.keySet().iterator().next());
        }
        var parts = written.partParams().stream().map(element -> part(element, strategy)).toList();
        table.partitionKey = new PartitionKey(strategy, parts);
        table.kind = RelationKind.PARTITIONED_TABLE;
        table.storage = 0;
    }

    static SqlException noParameter(String name) {
        return SqlErrors.invalidParameter("unrecognized parameter \"" + name + "\"");
    }

    private Part part(PartitionElem element, PartitionKey.Strategy strategy) {
        var name = element.name();
        if (name != null && table.column(name) == null) {
            throw (SystemColumnNames.isSystem(name)
                            ? SqlErrors.invalidObject(
                                    "cannot use system column \"" + name + "\" in partition key")
                            : SqlErrors.undefinedColumn(
                                    "column \""
                                            + name
                                            + "\" named in partition key does not exist"))
                    .at(element.location() + 1);
        }
        var written =
                name == null
                        ? requireNonNull(element.expr())
                        : new Expression.ColumnRef(List.of(name), false, -1);
        AlterTableState.withoutErrorPosition(() -> check(written));
        for (int column : new StoredSqlWriter(ddl).key(written, table.build()).columns()) {
            if (table.columns.get(column - 1).isGenerated()) {
                throw SqlErrors.invalidObject("cannot use generated column in partition key")
                        .withDetail(
                                "Column \"%s\" is a generated column."
                                        .formatted(table.columns.get(column - 1).name()))
                        .at(element.location() + 1);
            }
            table.references.add(
                    new Reference(table.oid, BuiltInObjects.CLASS_RELATION, table.oid, column));
        }
        var key =
                new TableElement.IndexElem(
                        name,
                        element.expr(),
                        element.collation(),
                        element.opclass(),
                        List.of(),
                        SortBy.Dir.DEFAULT,
                        SortBy.Nulls.DEFAULT);
        var used = new ArrayList<Reference>();
        var part = new CreateIndex(ddl).part(table, IndexMethod.BTREE, key, table.oid, used);
        used.stream()
                .filter(reference -> !table.references.contains(reference))
                .forEach(table.references::add);
        if (strategy == PartitionKey.Strategy.HASH) {
            checkHashable(part.type());
            if (!part.collator().isDeterministic()) {
                throw SqlException.unsupported(
                        "hash partitioning under a nondeterministic collation");
            }
        }
        return part;
    }

    private void check(Expression written) {
        var key =
                new Analyzer(ddl.analyzer())
                        .analyzeExpression(
                                written, table.build(), DdlExpressionKind.PARTITION_KEY, 0, -1);
        var type = requireNonNull(ddl.view().type(key.type()));
        if (type.kind() == TypeKind.PSEUDO) {
            throw SqlErrors.invalidTable(
                    "partition key column has pseudo-type " + TypeNames.format(type));
        }
        if (ExprTree.contains(
                key, part -> part instanceof Expr.Var column && column.attribute() < 0)) {
            throw SqlErrors.invalidObject(
                    "partition key expressions cannot contain system column references");
        }
        if (ExprTree.contains(
                key, part -> part instanceof Expr.Var column && column.attribute() == 0)) {
            throw SqlException.unsupported("a whole row in a partition key");
        }
        if (!new Mutability(ddl.view()).isImmutable(key)) {
            throw SqlErrors.invalidObject(
                    "functions in partition key expression must be marked IMMUTABLE");
        }
        if (!ExprTree.contains(key, Expr.Var.class::isInstance)) {
            throw SqlErrors.invalidObject("cannot use constant expression as partition key");
        }
    }

    private void checkHashable(int oid) {
        var type = requireNonNull(ddl.view().type(oid));
        if (type.kind() == TypeKind.DOMAIN || type.isArray()) {
            checkHashable(type.kind() == TypeKind.DOMAIN ? type.base() : type.element());
        } else if (!PartitionHash.canHash(type)) {
            throw SqlException.unsupported(
                    "hash partitioning by the type " + TypeNames.format(type));
        }
    }

    /// Returns whether the key of a table uses a column.
    static boolean uses(Relation table, int column) {
        return table.references()
                .contains(
                        new Reference(
                                table.oid(), BuiltInObjects.CLASS_RELATION, table.oid(), column));
    }
}
