package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.ObjectStmt.AlterEnumStmt;
import dev.mainstay.sql.ast.ObjectStmt.CompositeTypeStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateEnumStmt;
import dev.mainstay.sql.catalog.DefaultNames;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.MissingValues;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.ddl.index.Reindex;
import dev.mainstay.sql.ddl.table.ColumnDdl;
import dev.mainstay.sql.ddl.table.CreateTable;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE TYPE and ALTER TYPE: enums and composite types.
public final class TypeDdl {

    private final DdlStatement ddl;

    public TypeDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Throws 42710 if a type or a relation's row type has this name.
    public void checkFree(int namespace, String name) {
        ddl.checkCreatable(namespace, name);
        var known = ddl.view().type(namespace, name);
        if ((known != null && !known.isArray())
                || ddl.editor.isTaken(CatalogPrefix.TYPE, namespace, name)) {
            throw ObjectErrors.typeExists(name);
        }
    }

    /// Returns the enum or domain with this name, or null.
    public @Nullable UserType get(List<String> name) {
        var last = name.getLast();
        var schema = QualifiedName.of(name, ddl.view()).schema();
        if (schema != null) {
            int namespace = ddl.namespace(schema);
            var type = ddl.view().type(namespace, last);
            return type == null ? null : ddl.view().userType(type.oid());
        }
        for (int namespace : ddl.view().searchPath()) {
            var type = ddl.view().type(namespace, last);
            if (type != null) {
                return ddl.view().userType(type.oid());
            }
        }
        return null;
    }

    public void create(CreateEnumStmt statement) {
        var name = statement.typeName().getLast();
        int namespace = ddl.creationNamespace(statement.typeName());
        checkFree(namespace, name);
        int array = ddl.newOid();
        int oid = ddl.newOid();
        var labels = new ArrayList<EnumValue>();
        for (var label : statement.vals()) {
            checkLabel(label);
            if (labels.stream().anyMatch(known -> known.label().equals(label))) {
                throw new SqlException(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint"
                                + " \"pg_enum_typid_label_index\"");
            }
            labels.add(new EnumValue(ddl.newOid(), labels.size() + 1, label));
        }
        ddl.put(
                new UserType(
                        oid,
                        namespace,
                        name,
                        TypeKind.ENUM,
                        ddl.owner(),
                        array,
                        labels,
                        0,
                        -1,
                        0,
                        0,
                        false,
                        null,
                        List.of(),
                        List.of(),
                        NotNull.PLAIN));
    }

    private static void checkLabel(String label) {
        if (label.getBytes(StandardCharsets.UTF_8).length > DefaultNames.NAME_MAX) {
            throw new SqlException(SqlState.INVALID_NAME, "invalid enum label \"" + label + "\"")
                    .withDetail("Labels must be 63 bytes or less.");
        }
    }

    public void alter(AlterEnumStmt statement) {
        var name = String.join(".", statement.typeName());
        var type = get(statement.typeName());
        if (type == null) {
            throw ObjectErrors.noType(name);
        }
        if (type.kind() != TypeKind.ENUM) {
            throw ObjectErrors.wrongKind(name, "an enum");
        }
        ddl.permissions().checkOwner(type);
        ddl.locks.lockForChange(type);
        checkLabel(statement.newVal());
        var old = statement.oldVal();
        if (old != null) {
            // Stored SQL contains the label.
            ddl.locks.lockExclusively(type);
            var texts = StoredSqlRewrite.ofUsers(ddl, type.oid());
            var missing = new MissingValues(ddl, type.oid());
            ddl.put(type.withLabels(renamed(type, old, statement.newVal())));
            missing.finish();
            texts.finish();
            return;
        }
        var labels = added(type, statement);
        if (labels != null) {
            ddl.put(type.withLabels(labels));
            if (labels.stream().anyMatch(label -> !label.fraction().isEmpty())) {
                new Reindex(ddl).updateKeysOf(type.oid());
            }
        }
    }

    private List<EnumValue> renamed(UserType type, String old, String name) {
        var labels = new ArrayList<>(type.labels());
        int at = indexOf(labels, old);
        if (at < 0) {
            throw SqlErrors.invalidParameter("\"" + old + "\" is not an existing enum label");
        }
        if (indexOf(labels, name) >= 0) {
            throw SqlErrors.duplicateObject("enum label \"" + name + "\" already exists");
        }
        var value = labels.get(at);
        if (labels.stream().noneMatch(label -> label.formerLabels().contains(old))) {
            value = value.keepingLabel();
        }
        labels.set(at, value.renamed(name));
        return labels;
    }

    private static int indexOf(List<EnumValue> labels, String label) {
        for (int i = 0; i < labels.size(); i++) {
            if (labels.get(i).label().equals(label)) {
                return i;
            }
        }
        return -1;
    }

    /// Returns the labels with the new one, or null if it exists and the statement says IF NOT
    /// EXISTS.
    private @Nullable List<EnumValue> added(UserType type, AlterEnumStmt statement) {
        var labels = new ArrayList<>(type.labels());
        var name = statement.newVal();
        if (indexOf(labels, name) >= 0) {
            if (!statement.skipIfNewValExists()) {
                throw SqlErrors.duplicateObject("enum label \"" + name + "\" already exists");
            }
            ddl.notice(
                    SqlState.DUPLICATE_OBJECT,
                    "enum label \"" + name + "\" already exists, skipping");
            return null;
        }
        int at = labels.size();
        var neighbor = statement.newValNeighbor();
        if (neighbor != null) {
            at = indexOf(labels, neighbor);
            if (at < 0) {
                throw SqlErrors.invalidParameter(
                        "\"" + neighbor + "\" is not an existing enum label");
            }
            at += statement.newValIsAfter() ? 1 : 0;
        }
        var before = at == 0 ? null : labels.get(at - 1);
        var after = at == labels.size() ? null : labels.get(at);
        labels.add(at, EnumValue.between(before, after, ddl.newOid(), name));
        return labels;
    }

    public void create(CompositeTypeStmt statement) {
        var name = statement.typevar();
        int namespace = ddl.creationNamespace(name);
        checkFree(namespace, name.relname());
        var draft =
                CreateTable.draft(
                        ddl, namespace, name.relname(), RelationKind.COMPOSITE_TYPE, false);
        var columns = new ColumnDdl(ddl, new GeneratedNames(ddl));
        statement.coldeflist().forEach(column -> columns.add(draft, column));
        new NameAvailability(ddl).exists(namespace, name.relname(), false);
        ddl.put(draft.build());
    }
}
