package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ColumnBuilder;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.ColumnTypes;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.ddl.VirtualColumnRules;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.system.TypeStorage;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds columns from their definitions: type, collation, NULL, DEFAULT, serial and identity. The
/// caller handles keys, checks and foreign keys.
public final class ColumnDdl {

    private static final int COLUMNS_MAX = 1_600;

    private static final Map<String, Integer> SERIALS =
            Map.of(
                    "smallserial", Oids.INT2,
                    "serial2", Oids.INT2,
                    "serial", Oids.INT4,
                    "serial4", Oids.INT4,
                    "bigserial", Oids.INT8,
                    "serial8", Oids.INT8);

    private final DdlStatement ddl;
    private final GeneratedNames naming;

    /// The sequences that new columns own. The caller stores them.
    final List<Relation> sequences = new ArrayList<>();

    public ColumnDdl(DdlStatement ddl, GeneratedNames naming) {
        this.ddl = ddl;
        this.naming = naming;
    }

    /// The constraints of a column definition that describe the column itself.
    private static final class Declared {
        boolean isNull;
        boolean isNotNull;
        @Nullable Constraint value;
        @Nullable Constraint identity;
        @Nullable Constraint generated;
    }

    /// Adds the column. [#finish] sets its default once all columns exist.
    public void add(RelationDraft table, ColumnDef definition) {
        var name = definition.colname();
        var inherited = new InheritedColumns(ddl, table);
        int number = inherited.numberFor(name);
        SystemColumnNames.checkNotSystem(name);
        if (number > COLUMNS_MAX) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS, "tables can have at most 1600 columns");
        }
        var written = definition.typeName();
        if (written == null) {
            throw SqlException.unsupported("CREATE TABLE … OF");
        }
        var serial = written.names().size() == 1 ? SERIALS.get(written.names().getFirst()) : null;
        var column = Column.of(number, name, serial == null ? 0 : serial).with();
        if (serial == null) {
            setType(table, column, written, definition.collClause());
        } else if (!written.arrayBounds().isEmpty()) {
            throw SqlErrors.notSupported("array of serial is not implemented")
                    .at(written.location() + 1);
        }
        var compression = compression(ddl, column.type(), definition.compression());
        var settings = new LinkedHashMap<String, String>();
        settings.compute("storage", (_, _) -> storage(ddl, column.type(), definition.storage()));
        settings.compute("compression", (_, _) -> compression);
        column.settings(Map.copyOf(settings));
        var declared = readConstraints(table, definition, serial != null);
        // Marked now, so that no generated column can use this one, whichever is defined first.
        column.isGenerated(declared.generated != null)
                .isVirtual(declared.generated != null && declared.generated.isVirtual())
                .isNotNull(declared.isNotNull || serial != null || declared.identity != null);
        if (declared.isNull && column.isNotNull()) {
            throw conflict("conflicting NULL/NOT NULL declarations", name, table);
        }
        if (serial != null) {
            serial(table, column);
        } else if (declared.identity != null) {
            identity(table, column, declared.identity);
        }
        inherited.putLocal(column.build());
    }

    /// Checks a storage mode, and returns its letter in `attstorage`, or null for the default.
    static @Nullable String storage(DdlStatement ddl, int type, @Nullable String mode) {
        var letter =
                switch (mode == null ? "default" : mode.toLowerCase(Locale.ROOT)) {
                    case "default" -> null;
                    case "plain" -> "p";
                    case "external" -> "e";
                    case "extended" -> "x";
                    case "main" -> "m";
                    default ->
                            throw SqlErrors.invalidParameter(
                                    "invalid storage type \"" + mode + "\"");
                };
        if (letter != null && !letter.equals("p")) {
            checkToastable(ddl, type, "can only have storage PLAIN");
        }
        return letter;
    }

    /// Checks a compression method, and returns null for the default.
    static @Nullable String compression(DdlStatement ddl, int type, @Nullable String method) {
        if (method == null || method.equals("default")) {
            return null;
        }
        checkToastable(ddl, type, "does not support compression");
        if (!method.matches("pglz|lz4")) {
            throw SqlErrors.invalidParameter("invalid compression method \"" + method + "\"");
        }
        return method;
    }

    /// Throws unless a type has variable length.
    private static void checkToastable(DdlStatement ddl, int type, String otherwise) {
        if (TypeStorage.of(type, ddl.view()).storage() == 'p') {
            var name = new StoredSqlWriter(ddl).typeName(type);
            throw SqlErrors.notSupported("column data type " + name + " " + otherwise);
        }
    }

    /// Gives a column a type, with that type's storage and compression.
    void setType(
            RelationDraft table,
            ColumnBuilder column,
            TypeName written,
            @Nullable CollateClause collation) {
        var resolved = TypeResolver.resolve(written, ddl.view());
        var settings = new LinkedHashMap<>(column.settings());
        settings.keySet().removeAll(List.of("storage", "compression"));
        column.type(resolved.type())
                .settings(settings)
                .typmod(resolved.typmod())
                .dimensions(written.arrayBounds().size());
        new ColumnTypes(ddl, table.rowType).check(column.name(), column.type());
        ddl.permissions().checkUsage(column.type());
        column.collation(TypeStorage.of(column.type(), ddl.view()).collation());
        if (collation != null) {
            column.collation(
                    ColumnTypes.collation(
                            ddl, column.type(), collation.collname(), collation.location() + 1));
        }
    }

    private static SqlException conflict(String what, String column, RelationDraft table) {
        return SqlErrors.syntax(
                what + " for column \"" + column + "\" of table \"" + table.name + "\"");
    }

    private static Declared readConstraints(
            RelationDraft table, ColumnDef definition, boolean isSerial) {
        var declared = new Declared();
        var name = definition.colname();
        for (var constraint : definition.constraints()) {
            int position = constraint.location() + 1;
            switch (constraint.contype()) {
                case NULL -> {
                    if (declared.isNotNull) {
                        throw conflict("conflicting NULL/NOT NULL declarations", name, table)
                                .at(position);
                    }
                    declared.isNull = true;
                }
                case NOTNULL -> {
                    if (declared.isNull) {
                        throw conflict("conflicting NULL/NOT NULL declarations", name, table)
                                .at(position);
                    }
                    declared.isNotNull = true;
                }
                case DEFAULT -> {
                    if (declared.value != null || isSerial) {
                        throw conflict("multiple default values specified", name, table)
                                .at(isSerial ? 0 : position);
                    }
                    declared.value = constraint;
                }
                case IDENTITY -> {
                    if (declared.identity != null) {
                        throw conflict("multiple identity specifications", name, table)
                                .at(position);
                    }
                    declared.identity = constraint;
                }
                case GENERATED -> {
                    if (declared.generated != null) {
                        throw conflict("multiple generation clauses specified", name, table)
                                .at(position);
                    }
                    declared.generated = constraint;
                }
                case CHECK, PRIMARY, UNIQUE, EXCLUSION, FOREIGN -> {}
            }
            checkTogether(declared, name, table, position, isSerial);
        }
        return declared;
    }

    private static void checkTogether(
            Declared declared, String name, RelationDraft table, int position, boolean isSerial) {
        boolean hasDefault = declared.value != null || isSerial;
        if (hasDefault && declared.identity != null) {
            throw conflict("both default and identity specified", name, table).at(position);
        }
        if (hasDefault && declared.generated != null) {
            throw conflict("both default and generation expression specified", name, table)
                    .at(position);
        }
        if (declared.identity != null && declared.generated != null) {
            throw conflict("both identity and generation expression specified", name, table)
                    .at(position);
        }
    }

    private void serial(RelationDraft table, ColumnBuilder column) {
        var options = new SequenceOptions(ddl, List.of(), false);
        var sequence =
                new SequenceDdl(ddl)
                        .create(
                                table,
                                column.name(),
                                column.number(),
                                options,
                                column.type(),
                                naming);
        sequences.add(sequence);
        column.defaultText("nextval('" + fullName(sequence).replace("'", "''") + "'::regclass)");
        table.refer(column.number(), List.of(SequenceDdl.reference(column.number(), sequence)));
    }

    private String fullName(Relation sequence) {
        var schema = ddl.view().namespace(sequence.namespace());
        return IdentifierQuoting.quote(schema == null ? "" : schema.name(), sequence.name());
    }

    private void identity(RelationDraft table, ColumnBuilder column, Constraint constraint) {
        SequenceOptions.checkType(column.type(), true);
        var options = new SequenceOptions(ddl, constraint.options(), true);
        sequences.add(
                new SequenceDdl(ddl)
                        .create(
                                table,
                                column.name(),
                                column.number(),
                                options,
                                column.type(),
                                naming));
        column.identity(constraint.generatedWhen()).bindsPartitions(ddl.bindsPartitions());
    }

    /// Sets the default or the generation expression of a column that [#add] has added.
    void finish(RelationDraft table, ColumnDef definition) {
        for (var constraint : definition.constraints()) {
            var written = constraint.rawExpr();
            if (written == null) {
                continue;
            }
            var column = table.column(definition.colname());
            if (column == null) {
                throw new IllegalStateException(definition.colname());
            }
            if (constraint.contype() == ConstrType.DEFAULT) {
                setDefault(table, column, new StoredSqlWriter(ddl).value(written, column, null));
            } else if (constraint.contype() == ConstrType.GENERATED) {
                generate(table, column, written);
            }
        }
    }

    static void setDefault(RelationDraft table, Column column, StoredSqlWriter.Stored value) {
        // DEFAULT NULL is no default.
        boolean isNull =
                value.expression() instanceof Expr.Const constant && constant.value() == null;
        table.change(column, draft -> draft.withDefaultText(isNull ? null : value.text()));
        table.refer(column.number(), value.references(column.number(), table.oid));
    }

    /// Sets the expression of a column that is marked as generated.
    void generate(RelationDraft table, Column column, Expression written) {
        if (column.isVirtual()) {
            VirtualColumnRules.checkType(column, ddl.view());
        }
        var value = new StoredSqlWriter(ddl).value(written, column, table.build());
        for (int used : value.columns()) {
            if (table.columns.get(used - 1).isGenerated()) {
                throw SqlErrors.invalidObject(
                                "cannot use generated column \"%s\" in column generation expression"
                                        .formatted(table.columns.get(used - 1).name()))
                        .withDetail("A generated column cannot reference another generated column.")
                        .at(ExpressionLocations.start(written) + 1);
            }
        }
        if (!value.isImmutable()) {
            throw SqlErrors.invalidObject("generation expression is not immutable");
        }
        if (column.isVirtual()) {
            VirtualColumnRules.checkExpression(value.expression());
        }
        table.change(
                table.columns.get(column.number() - 1),
                draft -> draft.withDefaultText(value.text()));
        table.refer(column.number(), value.references(column.number(), table.oid));
    }
}
