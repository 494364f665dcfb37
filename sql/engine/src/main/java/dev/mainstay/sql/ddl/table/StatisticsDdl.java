package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.ExtendedStatistics.Kind;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// CREATE and ALTER STATISTICS, like PostgreSQL's `statscmds.c`.
public final class StatisticsDdl {
    private static final int KEYS_MAX = 8;
    private static final int TARGET_MAX = 10_000;

    private final DdlStatement ddl;

    public StatisticsDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(ObjectStmt.CreateStatsStmt statement) {
        var table = tableOf(statement);
        boolean isNamed = !statement.name().isEmpty();
        int namespace = isNamed ? ddl.creationNamespace(statement.name()) : table.namespace();
        ddl.permissions().checkCreate(namespace);
        if (isNamed && isTaken(namespace, statement.name().getLast())) {
            var message = describe(statement.name().getLast()) + " already exists";
            if (!statement.ifNotExists()) {
                throw SqlErrors.duplicateObject(message);
            }
            ddl.notice(SqlState.DUPLICATE_OBJECT, message + ", skipping");
            return;
        }
        if (statement.keys().size() > KEYS_MAX) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot have more than " + KEYS_MAX + " columns in statistics");
        }
        var keys =
                statement.keys().stream()
                        .map(key -> new StoredSqlWriter(ddl).statistic(key, table))
                        .toList();
        keys.forEach(key -> check(key.expression(), table, keys.size()));
        var columns = new TreeSet<Integer>();
        var expressions = new ArrayList<StoredSqlWriter.Stored>();
        var names = new ArrayList<String>();
        for (var key : keys) {
            if (key.expression() instanceof Expr.Var column) {
                if (!columns.add(column.attribute())) {
                    throw duplicate("column name");
                }
                names.add(table.column(column.attribute()).name());
            } else {
                if (expressions.stream().anyMatch(other -> other.text().equals(key.text()))) {
                    throw duplicate("expression");
                }
                expressions.add(key);
                names.add("expr");
            }
        }
        var kinds = kinds(statement.kinds(), columns.size(), keys.size());
        var name = isNamed ? statement.name().getLast() : generatedName(table, names);
        var object =
                new ExtendedStatistics(
                        ddl.newOid(),
                        namespace,
                        name,
                        ddl.owner(),
                        table.oid(),
                        -1,
                        List.copyOf(columns),
                        List.of(),
                        kinds,
                        List.of());
        ddl.put(withExpressions(object, expressions));
    }

    private Relation tableOf(ObjectStmt.CreateStatsStmt statement) {
        var found = ddl.get(statement.relation());
        if (!found.kind().isTable() && found.kind() != RelationKind.MATERIALIZED_VIEW) {
            throw SqlErrors.wrongObjectType(
                    "cannot define statistics for relation \"" + found.name() + "\"");
        }
        ddl.permissions().checkOwner(found);
        ddl.lock(found.relation(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        return found.relation();
    }

    private String generatedName(Relation table, List<String> keys) {
        return new GeneratedNames(ddl)
                .statistics(table.name(), GeneratedNames.columns(keys), table.namespace());
    }

    private static SqlException duplicate(String what) {
        return new SqlException(
                SqlState.DUPLICATE_COLUMN, "duplicate " + what + " in statistics definition");
    }

    private void check(Expr key, Relation table, int keys) {
        if (ExprTree.contains(
                key, part -> part instanceof Expr.Var column && column.attribute() <= 0)) {
            throw SqlErrors.notSupported("statistics creation on system columns is not supported");
        }
        if (ExprTree.contains(
                key,
                part -> part instanceof Expr.Var column && VirtualColumns.isIn(table, column))) {
            throw SqlErrors.notSupported(
                    "statistics creation on virtual generated columns is not supported");
        }
        if (key instanceof Expr.Var column) {
            checkOrdered(table, column.attribute());
        } else if (keys > 1) {
            checkOrdered(key.type(), "expression cannot be used in multivariate statistics");
        }
    }

    private void checkOrdered(Relation table, int number) {
        var column = table.column(number);
        checkOrdered(
                column.type(), "column \"" + column.name() + "\" cannot be used in statistics");
    }

    private void checkOrdered(int type, String refusal) {
        if (OperatorClass.findDefault(IndexMethod.BTREE, type, ddl.view()) == null) {
            throw SqlErrors.notSupported(
                    "%s because its type %s has no default btree operator class"
                            .formatted(refusal, new StoredSqlWriter(ddl).typeName(type)));
        }
    }

    private static String kinds(List<String> written, int columns, int keys) {
        if (keys == 1 && columns == 0 && !written.isEmpty()) {
            throw SqlErrors.notSupported(
                    "when building statistics on a single expression, statistics kinds may not be"
                            + " specified");
        }
        for (var word : written) {
            if (Arrays.stream(Kind.values()).noneMatch(kind -> kind.keyword().equals(word))) {
                throw SqlErrors.syntax("unrecognized statistics kind \"" + word + "\"");
            }
        }
        if (keys == 1 && columns == 1) {
            throw SqlErrors.invalidObject("extended statistics require at least 2 columns");
        }
        return Arrays.stream(Kind.values())
                .filter(kind -> written.isEmpty() ? keys > 1 : written.contains(kind.keyword()))
                .map(kind -> String.valueOf(kind.letter))
                .collect(Collectors.joining());
    }

    private static ExtendedStatistics withExpressions(
            ExtendedStatistics object, List<StoredSqlWriter.Stored> expressions) {
        return object.withExpressions(
                        expressions.stream().map(StoredSqlWriter.Stored::text).toList())
                .withReferences(
                        expressions.stream()
                                .flatMap(one ->
                                        one.references(object.oid(), object.table()).stream())
                                .distinct()
                                .toList());
    }

    /// Analyzes the objects over a column again, after the column has changed its type.
    void retype(Relation table, int column) {
        var writer = new StoredSqlWriter(ddl);
        for (var object : ExtendedStatistics.of(ddl.view(), table.oid())) {
            if (object.columns().contains(column)) {
                checkOrdered(table, column);
            }
            if (object.references().stream()
                    .anyMatch(used -> used.object() == table.oid() && used.column() == column)) {
                var again =
                        object.expressions().stream()
                                .map(text ->
                                        writer.retyped(text, table, DdlExpressionKind.STATISTICS))
                                .toList();
                again.forEach(key ->
                        check(key.expression(), table, object.columns().size() + again.size()));
                ddl.put(withExpressions(object, again));
            }
        }
    }

    /// Copies an object to a table that has columns of the same names, and returns the copy's oid.
    ///
    /// @param numbers gives the new table's column for each of the old table's
    int copy(ExtendedStatistics object, Relation table, IntUnaryOperator numbers) {
        var columns = object.columns().stream().map(numbers::applyAsInt).sorted().toList();
        var names =
                Stream.concat(
                        columns.stream().map(number -> table.column(number).name()),
                        object.expressions().stream().map(_ -> "expr"));
        var copy =
                new ExtendedStatistics(
                        ddl.newOid(),
                        table.namespace(),
                        generatedName(table, names.toList()),
                        ddl.owner(),
                        table.oid(),
                        -1,
                        columns,
                        List.of(),
                        object.kinds(),
                        List.of());
        var writer = new StoredSqlWriter(ddl);
        ddl.put(
                withExpressions(
                        copy,
                        object.expressions().stream()
                                .map(text ->
                                        writer.reanalyze(text, table, DdlExpressionKind.STATISTICS))
                                .toList()));
        return copy.oid();
    }

    private boolean isTaken(int namespace, String name) {
        return ExtendedStatistics.find(ddl.view(), List.of(namespace), name) != null
                || ddl.editor.isTaken(CatalogPrefix.EXTENDED_STATISTICS, namespace, name);
    }

    private static String describe(String name) {
        return "statistics object \"" + name + "\"";
    }

    private ExtendedStatistics get(List<String> names) {
        var name = QualifiedName.of(names, ddl.view());
        var found =
                ExtendedStatistics.find(ddl.view(), ddl.routinePath(name.schema()), name.name());
        if (found == null) {
            throw SqlErrors.undefinedObject(describe(String.join(".", names)) + " does not exist");
        }
        return found;
    }

    /// Returns an object that the current role owns. Throws 42704 or 42501.
    public ExtendedStatistics owned(List<String> names) {
        var found = get(names);
        ddl.permissions().checkOwner(found.owner(), "statistics object " + String.join(".", names));
        return found;
    }

    public ObjectAddress droppable(List<String> names) {
        var found = get(names);
        return (ddl.permissions().ownsSchema(found.namespace()) ? found : owned(names)).address();
    }

    public void setTarget(ObjectStmt.AlterStatsStmt statement) {
        if (statement.target() < -1) {
            throw SqlErrors.invalidParameter(
                    "statistics target " + statement.target() + " is too low");
        }
        if (statement.target() > TARGET_MAX) {
            ddl.warn(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "lowering statistics target to " + TARGET_MAX);
        }
        ExtendedStatistics object;
        try {
            object = owned(statement.name());
        } catch (SqlException e) {
            if (!statement.missingOk()
                    || (e.state() != SqlState.UNDEFINED_OBJECT
                            && e.state() != SqlState.INVALID_SCHEMA_NAME)) {
                throw e;
            }
            ddl.notice(describe(String.join(".", statement.name())) + " does not exist, skipping");
            return;
        }
        ddl.put(object.withTarget(Math.min(statement.target(), TARGET_MAX)));
    }

    public void rename(List<String> names, String name) {
        var object = owned(names);
        move(object.withName(name));
    }

    public void setSchema(List<String> names, IntSupplier target) {
        var object = owned(names);
        int namespace = target.getAsInt();
        if (object.namespace() != namespace) {
            move(object.withNamespace(namespace));
        }
    }

    private void move(ExtendedStatistics moved) {
        ddl.permissions().checkCreate(moved.namespace());
        if (isTaken(moved.namespace(), moved.name())) {
            var schema = Objects.requireNonNull(ddl.view().namespace(moved.namespace()));
            throw SqlErrors.duplicateObject(
                    "%s already exists in schema \"%s\""
                            .formatted(describe(moved.name()), schema.name()));
        }
        ddl.put(moved);
    }

    public void changeOwner(List<String> names, int owner) {
        var object = owned(names);
        ddl.permissions().checkNewOwner(owner, object.namespace());
        ddl.put(object.withOwner(owner));
    }
}
