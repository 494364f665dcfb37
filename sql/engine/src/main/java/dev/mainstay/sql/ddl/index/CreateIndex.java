package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableElement.IndexElem;
import dev.mainstay.sql.ast.TableStmt.IndexStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.ddl.ColumnTypes;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.system.IndexColumns;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// CREATE INDEX. With CONCURRENTLY, `ConcurrentIndexes` builds the index that this class defines.
public final class CreateIndex {

    private static final int COLUMNS_MAX = 32;

    private final DdlStatement ddl;

    public CreateIndex(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns the new index if it is still to be built, else null.
    ///
    /// @param mayDefer whether to add the index of a permanent table as not ready, without entries
    /// @param onBuilt gets the table as it was before, once the index is filled
    public @Nullable Index run(IndexStmt statement, boolean mayDefer, Consumer<Relation> onBuilt) {
        var method = method(statement.accessMethod(), ddl.view());
        var table = tableOf(statement);
        boolean isDeferred = mayDefer && table.session() == 0;
        if (isDeferred) {
            ddl.lockForSession(table);
        } else {
            ddl.lock(table, TableLockMode.SHARE);
        }
        ddl.checkUnused(table, "CREATE INDEX");
        var given = statement.idxname();
        if (given != null
                && new NameAvailability(ddl)
                        .exists(table.namespace(), given, statement.ifNotExists())) {
            return null;
        }
        var draft = new RelationDraft(table);
        if (statement.unique() && method != IndexMethod.BTREE) {
            throw unsupported(method, "unique indexes");
        }
        var included =
                statement.indexIncludingParams().stream().map(CreateIndex::includedName).toList();
        var index =
                define(
                                draft,
                                method,
                                statement.indexParams(),
                                included,
                                statement.whereClause(),
                                statement.options())
                        .withIsUnique(statement.unique())
                        .withAreNullsDistinct(!statement.nullsNotDistinct())
                        .withIsReady(!isDeferred)
                        .withIsValid(!isDeferred);
        var made = index.withName(given == null ? name(index, table) : given);
        draft.add(made);
        var changed = draft.build();
        ddl.put(changed);
        if (isDeferred) {
            return made;
        }
        ddl.fill(changed, made, "CREATE INDEX");
        onBuilt.accept(table);
        return null;
    }

    /// Returns the table of the statement, if the user may index it in this way.
    private Relation tableOf(IndexStmt statement) {
        var found = ddl.get(statement.relation());
        if (!found.kind().isTable() && found.kind() != RelationKind.MATERIALIZED_VIEW) {
            throw SqlErrors.wrongObjectType(
                    "cannot create index on relation \"" + found.name() + "\"");
        }
        ddl.permissions().checkOwner(found);
        ddl.permissions().checkCreate(found.relation().namespace());
        var table = found.relation();
        if (table.isPartitioned() && statement.concurrent()) {
            throw SqlErrors.notSupported(
                    "cannot create index on partitioned table \"%s\" concurrently"
                            .formatted(table.name()));
        }
        return table;
    }

    /// Returns a new index without a name, and adds the references of its SQL to the table.
    Index define(
            RelationDraft table,
            IndexMethod method,
            List<IndexElem> elements,
            List<String> included,
            @Nullable Expression where,
            List<DefElem> options) {
        if (!included.isEmpty() && !method.canInclude()) {
            throw unsupported(method, "included columns");
        }
        if (elements.size() > 1 && !method.canHaveSeveralColumns()) {
            throw unsupported(method, "multicolumn indexes");
        }
        if (elements.size() + included.size() > COLUMNS_MAX) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot use more than " + COLUMNS_MAX + " columns in an index");
        }
        var index = Index.of(ddl.newOid());
        var references = new ArrayList<Reference>();
        var parts = new ArrayList<Part>();
        var classOptions = new ArrayList<Map<String, String>>();
        for (var element : elements) {
            parts.add(part(table, method, element, index.oid(), references));
            classOptions.add(
                    OperatorClasses.options(
                            parts.getLast().operatorClass(), element.opclassopts()));
        }
        index =
                index.withMethod(method.label())
                        .withClassOptions(
                                classOptions.stream().allMatch(Map::isEmpty)
                                        ? List.of()
                                        : classOptions)
                        .withParts(parts)
                        .withIncluded(
                                included.stream()
                                        .map(name -> column(table, name).number())
                                        .toList());
        if (where != null) {
            var condition =
                    new StoredSqlWriter(ddl)
                            .condition(where, table.build(), DdlExpressionKind.INDEX_PREDICATE);
            checkImmutable(condition, "index predicate", table.owner);
            index = index.withPredicate(condition.text());
            references.addAll(condition.references(index.oid(), table.oid));
        }
        index = IndexStorage.withNew(index, index.oid(), ddl);
        index = index.withOptions(StorageParameters.ofIndex(method).read(options));
        if (method == IndexMethod.HNSW) {
            VectorIndexes.checkOptions(index);
        }
        table.references.addAll(references);
        return index;
    }

    private String name(Index index, Relation table) {
        return new GeneratedNames(ddl)
                .relation(
                        table.name(),
                        GeneratedNames.columns(IndexColumns.names(table, index)),
                        "idx",
                        table.namespace(),
                        false);
    }

    static IndexMethod method(String name, CatalogView catalog) {
        var method = IndexMethod.find(name);
        if (method == null
                || (method.isForVectors()
                        && ExtensionMembers.owner(Oids.VECTOR, catalog) == null)) {
            throw SqlErrors.undefinedObject("access method \"" + name + "\" does not exist");
        }
        return method;
    }

    static SqlException unsupported(IndexMethod method, String what) {
        return SqlErrors.notSupported(
                "access method \"%s\" does not support %s".formatted(method.label(), what));
    }

    private int operatorClass(IndexMethod method, IndexElem element, int type) {
        if (method != IndexMethod.BTREE && element.ordering() != SortBy.Dir.DEFAULT) {
            throw unsupported(method, "ASC/DESC options");
        }
        if (method != IndexMethod.BTREE && element.nullsOrdering() != SortBy.Nulls.DEFAULT) {
            throw unsupported(method, "NULLS FIRST/LAST options");
        }
        return element.opclass().isEmpty()
                ? OperatorClasses.of(method, type, ddl.view())
                : OperatorClasses.checked(
                        OperatorClasses.named(method, element.opclass(), ddl.view()),
                        type,
                        ddl.view());
    }

    public Part part(
            RelationDraft table,
            IndexMethod method,
            IndexElem element,
            int index,
            List<Reference> references) {
        int column = 0;
        String text = null;
        int type;
        int typmod;
        int collation;
        var name = element.name();
        var expression = element.expr();
        var collationName = element.collation();
        // COLLATE around the whole expression belongs to the key.
        while (expression instanceof Expression.CollateClause collate && collate.arg() != null) {
            collationName = collationName.isEmpty() ? collate.collname() : collationName;
            expression = collate.arg();
        }
        if (name != null) {
            var found = column(table, name);
            column = found.number();
            type = found.type();
            typmod = found.typmod();
            collation = found.collation();
        } else if (expression != null) {
            var key = new StoredSqlWriter(ddl).key(expression, table.build());
            checkImmutable(key, "index expression", table.owner);
            type = key.expression().type();
            typmod = key.expression().typmod();
            if (key.expression() instanceof Expr.Var plain && plain.attribute() > 0) {
                // A column in parentheses is a column, and no expression.
                column = plain.attribute();
                collation = table.build().column(column).collation();
            } else {
                text = key.text();
                collation =
                        new Analyzer(ddl.analyzer()).collationOf(key.expression(), table.build());
                references.addAll(key.references(index, table.oid));
            }
        } else {
            throw new IllegalStateException("an index column without name and expression");
        }
        if (!collationName.isEmpty()) {
            collation = ColumnTypes.collation(ddl, type, collationName, 0);
        }
        boolean isDescending = element.ordering() == SortBy.Dir.DESC;
        int operatorClass = operatorClass(method, element, type);
        if (method.isForVectors()) {
            VectorIndexes.checkDimensions(method, operatorClass, typmod);
        }
        return new Part(
                column,
                text,
                IndexCollations.keyType(type, operatorClass, ddl.view()),
                isDescending,
                areNullsFirst(element),
                operatorClass,
                collation,
                KeyVersions.NEWEST,
                IndexCollations.collator(type, collation, operatorClass, ddl.view()));
    }

    private static boolean areNullsFirst(IndexElem element) {
        return element.nullsOrdering() == SortBy.Nulls.DEFAULT
                ? element.ordering() == SortBy.Dir.DESC
                : element.nullsOrdering() == SortBy.Nulls.FIRST;
    }

    private static String includedName(IndexElem element) {
        var name = element.name();
        if (name == null) {
            throw SqlErrors.notSupported("expressions are not supported in included columns");
        }
        return name;
    }

    private static Column column(RelationDraft table, String name) {
        var column = table.column(name);
        if (column == null) {
            SystemColumnNames.checkNoIndex(name);
            throw ObjectErrors.noColumn(name);
        }
        return column;
    }

    /// Evaluates the constant parts of an index expression, so that they fail now and not in every
    /// query of the table.
    private void checkConstants(Expr expression) {
        if (ExprTree.contains(
                expression, part -> part instanceof Expr.Var || part instanceof Expr.CaseValue)) {
            ExprTree.each(expression, this::checkConstants);
        } else if (!(expression instanceof Expr.Const)) {
            ddl.rewrite().evaluate(ddl.rewriteContext(), expression);
        }
    }

    private void checkImmutable(StoredSqlWriter.Stored text, String what, int owner) {
        if (ExprTree.contains(
                text.expression(),
                part -> part instanceof Expr.Var column && column.attribute() < 0)) {
            throw SqlErrors.notSupported("index creation on system columns is not supported");
        }
        requireImmutable(text, what);
        // The expression may call functions of the table's owner.
        ddl.identity().runRestricted(owner, () -> checkConstants(text.expression()));
    }

    public static void requireImmutable(StoredSqlWriter.Stored text, String what) {
        if (!text.isImmutable()) {
            throw SqlErrors.invalidObject("functions in " + what + " must be marked IMMUTABLE");
        }
    }
}
