package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.DefaultNames;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the NOT NULL constraints in a table's draft: their names, and what they have from parents.
/// [NotNullActions] has the actions of ALTER TABLE.
public final class NotNullDdl {

    private final DdlStatement ddl;
    private final RelationDraft table;

    public NotNullDdl(DdlStatement ddl, RelationDraft table) {
        this.ddl = ddl;
        this.table = table;
    }

    List<NotNullConstraint> all() {
        return NotNullConstraint.of(table.build());
    }

    String nameOf(Column column) {
        return all().stream()
                .filter(one -> one.column().number() == column.number())
                .findAny()
                .orElseThrow()
                .name();
    }

    /// Gives a column a constraint.
    void put(Column column, NotNull details) {
        var stored = details;
        if (details.name()
                .equals(DefaultNames.join(table.name, column.name(), NotNullConstraint.LABEL))) {
            stored = details.withName("");
        }
        int at = column.number() - 1;
        table.columns.set(
                at, table.columns.get(at).withIsNotNull(!details.isNotValid()).withNotNull(stored));
    }

    /// Makes a column's constraint the table's own.
    void makeLocal(Column column) {
        put(column, table.columns.get(column.number() - 1).notNull().withOrigin(local()));
    }

    private NotNull.Origin local() {
        return table.bound == null ? NotNull.Origin.USUAL : NotNull.Origin.LOCAL;
    }

    /// Gives a column a constraint of the table's own.
    ///
    /// @param name null for a name that is free in the schema
    void define(Column column, @Nullable String name, NotNull details) {
        if (details.isNoInherit() && table.partitionKey != null) {
            throw SqlErrors.notSupported(
                    "not-null constraints on partitioned tables cannot be NO INHERIT");
        }
        var chosen =
                name != null
                        ? name
                        : new GeneratedNames(ddl)
                                .constraint(
                                        table.name,
                                        column.name(),
                                        NotNullConstraint.LABEL,
                                        table.namespace,
                                        table.constraintNames());
        put(column, details.withName(chosen).withOrigin(local()));
    }

    /// Defines the constraint of a new column, if the column has one.
    ///
    /// @param written the column's constraints, and the table's NOT NULL constraints that name it
    void declare(Column column, List<TableElement.Constraint> written) {
        var own = written.stream().filter(one -> one.contype() == ConstrType.NOTNULL).toList();
        if (own.isEmpty() && !column.isNotNull()) {
            return;
        }
        boolean isNoInherit = own.stream().anyMatch(one -> one.attributes().isNoInherit());
        if (isNoInherit
                && (!own.stream().allMatch(one -> one.attributes().isNoInherit())
                        || column.identity() != IdentityKind.NONE
                        || isInPrimaryKey(column))) {
            throw SqlErrors.syntax(
                    "conflicting NO INHERIT declarations for not-null constraints on column \""
                            + column.name()
                            + "\"");
        }
        // LIKE has stored the name of its source.
        var copied = column.notNull().name().isEmpty() ? null : column.notNull().name();
        var name =
                own.stream()
                        .map(TableElement.Constraint::conname)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(copied);
        define(
                column,
                name,
                column.notNull().withIsNoInherit(isNoInherit || column.notNull().isNoInherit()));
    }

    /// Defines the constraints of a new table, once it has all its other parts.
    void declareAll(List<TableElement> elements) {
        var written = new HashMap<String, List<TableElement.Constraint>>();
        for (var element : elements) {
            if (element instanceof TableElement.ColumnDef column) {
                written.computeIfAbsent(column.colname(), _ -> new ArrayList<>())
                        .addAll(column.constraints());
            } else if (element instanceof TableElement.Constraint one
                    && one.contype() == ConstrType.NOTNULL) {
                var name = one.keys().getFirst();
                if (table.column(name) == null) {
                    throw ObjectErrors.noColumn(name, table.name);
                }
                written.computeIfAbsent(name, _ -> new ArrayList<>()).add(one);
            }
        }
        List.copyOf(table.columns)
                .forEach(column -> declare(column, written.getOrDefault(column.name(), List.of())));
        for (int parent : table.parents) {
            NotNullConstraint.of(ddl.current(parent)).forEach(this::inherit);
        }
    }

    /// Gives a new column, or a column of a new table, the constraint of a parent.
    void inherit(NotNullConstraint inherited) {
        var own = requireNonNull(table.column(inherited.column().name()));
        if (!inherited.column().passesNotNullDown()) {
            return;
        }
        if (own.notNull().isNoInherit()) {
            throw SqlErrors.typeMismatch(
                            "cannot define not-null constraint with NO INHERIT on column \""
                                    + own.name()
                                    + "\"")
                    .withDetail("The column has an inherited not-null constraint.");
        }
        if (!own.isNotNull()) {
            put(own, NotNull.PLAIN.withName(inherited.name()).withOrigin(NotNull.Origin.INHERITED));
        }
    }

    /// Merges the constraint of a new parent's column with the one that the table must have.
    void link(Column inherited) {
        var own = requireNonNull(table.column(inherited.name()));
        if (!inherited.passesNotNullDown()) {
            if (own.rejectsNull() && table.bound != null) {
                makeLocal(own);
            }
            return;
        }
        if (!own.rejectsNull()) {
            throw SqlErrors.typeMismatch(
                    "column \"%s\" in child table must be marked NOT NULL".formatted(own.name()));
        }
        if (own.notNull().isNoInherit() || (inherited.isNotNull() && !own.isNotNull())) {
            throw SqlErrors.invalidObject(
                    "constraint \"%s\" conflicts with %s constraint on child table \"%s\""
                            .formatted(
                                    nameOf(own),
                                    own.notNull().isNoInherit() ? "non-inherited" : "NOT VALID",
                                    table.name));
        }
        if (table.bound != null) {
            put(own, own.notNull().withOrigin(NotNull.Origin.USUAL));
        }
    }

    /// Makes the constraints local that no parent passes down any longer.
    void keepOrphans() {
        var now = table.build();
        for (var column : now.columns()) {
            if (column.rejectsNull()
                    && column.notNull().origin() != local()
                    && NotNullConstraint.sources(ddl.view(), now, column.name()) == 0) {
                makeLocal(column);
            }
        }
    }

    boolean isInPrimaryKey(Column column) {
        var primary = table.primary();
        return primary != null
                && primary.parts().stream().anyMatch(part -> part.column() == column.number());
    }

    /// Keeps the names that the constraints had before the table or a column was renamed.
    public void keepNames(Relation before) {
        for (var constraint : NotNullConstraint.of(before)) {
            put(
                    table.columns.get(constraint.column().number() - 1),
                    constraint.details().withName(constraint.name()));
        }
    }

    /// Runs RENAME CONSTRAINT on this table alone.
    public void rename(NotNullConstraint constraint, String name) {
        checkFree(name);
        table.change(
                constraint.column(), column -> column.withNotNull(column.notNull().withName(name)));
    }

    void checkFree(String name) {
        table.checkNewConstraintName(name);
        if (NotNullConstraint.named(all(), name) != null) {
            throw ObjectErrors.constraintExists(name, table.name);
        }
    }
}
