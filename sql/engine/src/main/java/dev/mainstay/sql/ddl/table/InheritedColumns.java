package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Gives a child the columns and checks of its parents, and merges them with those of the same
/// name. PostgreSQL's counterpart is `MergeAttributes`.
final class InheritedColumns {
    private final DdlStatement ddl;
    private final RelationDraft child;

    InheritedColumns(DdlStatement ddl, RelationDraft child) {
        this.ddl = ddl;
        this.child = child;
    }

    /// Appends a parent's column, without its NOT NULL. Call [#copyDefault] once the columns that
    /// its expression names exist.
    Column add(Column column) {
        var copy =
                Column.of(child.columns.size() + 1, column.name(), column.type())
                        .withTypmod(column.typmod())
                        .withIsGenerated(column.isGenerated())
                        .withIsVirtual(column.isVirtual())
                        .withCollation(column.collation())
                        .withDimensions(column.dimensions());
        var settings = new HashMap<>(column.settings());
        settings.keySet().retainAll(Set.of("storage", "compression"));
        copy = copy.withSettings(Map.copyOf(settings));
        child.columns.add(copy);
        child.inheritedOnly.add(copy.number());
        return child.columns.getLast();
    }

    void copyDefault(Relation parent, Column column) {
        var own = requireNonNull(child.column(column.name()));
        child.change(own, draft -> draft.withDefaultText(column.defaultText()));
        copyReferences(parent, column.number(), own.number());
    }

    /// Gives a part of the child the dependencies of a part of the parent.
    void copyReferences(Relation parent, int part, int copy) {
        var copied = new ArrayList<Reference>();
        for (var used : parent.references()) {
            if (used.dependent() == part) {
                boolean isOwn =
                        used.catalog() == BuiltInObjects.CLASS_RELATION
                                && used.object() == parent.oid()
                                && used.column() > 0;
                copied.add(
                        new Reference(
                                copy,
                                used.catalog(),
                                isOwn ? child.oid : used.object(),
                                isOwn ? number(parent, used.column()) : used.column()));
            }
        }
        child.refer(copy, copied);
    }

    /// Returns the child's number of a parent's column.
    int number(Relation parent, int column) {
        return requireNonNull(child.column(parent.column(column).name())).number();
    }

    List<Integer> numbers(Relation parent, List<Integer> columns) {
        return columns.stream().map(column -> number(parent, column)).toList();
    }

    /// Returns the number for a column that a new table defines: that of the inherited column of
    /// the same name, or the next one.
    int numberFor(String name) {
        var known = child.column(name);
        if (known != null && !child.inheritedOnly.contains(known.number())) {
            throw ObjectErrors.repeatedColumn(name);
        }
        return known == null ? child.columns.size() + 1 : known.number();
    }

    /// Stores a column that has its number from [#numberFor].
    void putLocal(Column local) {
        if (local.number() > child.columns.size()) {
            child.columns.add(local);
            return;
        }
        var inherited = child.columns.get(local.number() - 1);
        ddl.notice("merging column \"" + local.name() + "\" with inherited definition");
        checkSameType("column", inherited, local);
        if (inherited.isGenerated() && local.identity() != IdentityKind.NONE) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_DEFINITION,
                    "column \"%s\" inherits from generated column but specifies identity"
                            .formatted(local.name()));
        }
        if (local.isGenerated()) {
            checkOwnExpression(inherited, local.isVirtual());
        }
        var settings = new HashMap<>(inherited.settings());
        settings.putAll(local.settings());
        var merged =
                local.withIsGenerated(local.isGenerated() || inherited.isGenerated())
                        .withIsVirtual(inherited.isVirtual())
                        .withSettings(Map.copyOf(settings));
        child.columns.set(local.number() - 1, merged);
        child.inheritedOnly.remove(local.number());
    }

    /// Refuses a new child's own generation expression unless the column is virtual in both tables
    /// or in neither. A scan of the parent reads the child's rows by the parent's definition.
    static void checkOwnExpression(Column inherited, boolean isVirtual) {
        if (isVirtual && !inherited.isGenerated()) {
            throw new SqlException(
                            SqlState.INVALID_COLUMN_DEFINITION,
                            "child column \"%s\" specifies generation expression"
                                    .formatted(inherited.name()))
                    .withHint(
                            "A child table column cannot be generated unless its parent column"
                                    + " is.");
        }
        if (isVirtual != inherited.isVirtual()) {
            throw otherKind(SqlState.INVALID_COLUMN_DEFINITION, inherited);
        }
    }

    private static SqlException otherKind(SqlState state, Column inherited) {
        return new SqlException(
                        state,
                        "column \"%s\" inherits from generated column of different kind"
                                .formatted(inherited.name()))
                .withDetail(
                        inherited.isVirtual()
                                ? "Parent column is VIRTUAL, child column is STORED."
                                : "Parent column is STORED, child column is VIRTUAL.");
    }

    /// @param subject how the error calls the column
    void checkSameType(String subject, Column known, Column other) {
        if (known.type() != other.type() || known.typmod() != other.typmod()) {
            throw SqlErrors.typeMismatch(
                            "%s \"%s\" has a type conflict".formatted(subject, known.name()))
                    .withDetail(typeName(known) + " versus " + typeName(other));
        }
        if (known.collation() != other.collation()) {
            throw new SqlException(
                    SqlState.COLLATION_MISMATCH,
                    "%s \"%s\" has a collation conflict".formatted(subject, known.name()));
        }
    }

    private String typeName(Column column) {
        return TypeNames.format(requireNonNull(ddl.view().type(column.type())), column.typmod());
    }

    /// Refuses an existing column of the child that cannot stand for a parent's.
    void checkMatches(Column own, Column column) {
        var start = "child table \"%s\" has different ".formatted(child.name);
        if (own.type() != column.type() || own.typmod() != column.typmod()) {
            throw SqlErrors.typeMismatch(start + "type for column \"" + own.name() + "\"");
        }
        if (own.collation() != column.collation()) {
            throw new SqlException(
                    SqlState.COLLATION_MISMATCH,
                    start + "collation for column \"" + own.name() + "\"");
        }
        if (own.isVirtual() != column.isVirtual()) {
            throw own.isGenerated() && column.isGenerated()
                    ? otherKind(SqlState.DATATYPE_MISMATCH, column)
                    : SqlErrors.typeMismatch(
                            "column \"%s\" in child table must %sbe a generated column"
                                    .formatted(own.name(), own.isGenerated() ? "not " : ""));
        }
    }

    @Nullable Constraint constraint(String name) {
        return child.constraints.stream()
                .filter(one -> one.name().equals(name))
                .findAny()
                .orElse(null);
    }

    /// Adds a parent's check, and returns the copy.
    Constraint addCheck(Relation parent, Constraint check, boolean isValidated) {
        var copy =
                Constraint.of(ddl.newOid(), check.name(), ConstraintKind.CHECK)
                        .withColumns(numbers(parent, check.columns()))
                        .withExpression(check.expression())
                        .withIsNoInherit(false)
                        .withIsValidated(isValidated)
                        .enforced(check.isEnforced());
        child.constraints.add(copy);
        child.inheritedOnly.add(copy.oid());
        copyReferences(parent, check.oid(), copy.oid());
        return child.constraints.getLast();
    }

    /// Returns the inherited check with which a check that the child defines merges, or null.
    @Nullable Constraint mergeLocalCheck(
            @Nullable String name, String expression, boolean isNoInherit, boolean isEnforced) {
        var known = name == null ? null : constraint(name);
        if (known == null || !child.inheritedOnly.contains(known.oid())) {
            return null;
        }
        if (!expression.equals(known.expression())) {
            throw exists(known);
        }
        if (isNoInherit) {
            throw conflict(known, "inherited");
        }
        if (known.isEnforced() && !isEnforced) {
            throw conflict(known, "NOT ENFORCED");
        }
        ddl.notice("merging constraint \"" + name + "\" with inherited definition");
        if (child.bound == null) {
            child.inheritedOnly.remove(known.oid());
        }
        return isEnforced ? enforce(known) : known;
    }

    /// Enforces a check of the child that has merged with an enforced one. If the child has rows,
    /// the caller must validate the result.
    Constraint enforce(Constraint check) {
        var changed = check.isEnforced() ? check : check.withIsEnforced(true).withIsValidated(true);
        child.constraints.set(child.constraints.indexOf(check), changed);
        return changed;
    }

    /// Merges a check that a parent has gained with the child's constraint of the same name.
    void mergeInheritedCheck(Constraint own, Constraint check) {
        if (!Objects.equals(own.expression(), check.expression())) {
            throw exists(own);
        }
        if (own.isNoInherit()) {
            throw conflict(own, "non-inherited");
        }
        if (check.isEnforced() && !own.isEnforced()) {
            throw conflict(own, "NOT ENFORCED");
        }
        if (check.isValidated() && !own.isValidated()) {
            throw conflict(own, "NOT VALID");
        }
        ddl.notice("merging constraint \"" + own.name() + "\" with inherited definition");
        if (child.bound != null) {
            child.inheritedOnly.add(own.oid());
        }
    }

    private SqlException exists(Constraint known) {
        return ObjectErrors.constraintExists(known.name(), child.name);
    }

    private SqlException conflict(Constraint known, String kind) {
        return SqlErrors.invalidObject(
                "constraint \"%s\" conflicts with %s constraint on relation \"%s\""
                        .formatted(known.name(), kind, child.name));
    }

    /// Makes the columns and checks local that no parent passes down any longer.
    void keepOrphans() {
        new NotNullDdl(ddl, child).keepOrphans();
        var now = child.build();
        child.columns.stream()
                .filter(column ->
                        InheritanceTree.columnSources(ddl.view(), now, column.name()) == 0)
                .forEach(column -> child.inheritedOnly.remove(column.number()));
        child.constraints.stream()
                .filter(check -> InheritanceTree.checkSources(ddl.view(), now, check.name()) == 0)
                .forEach(check -> child.inheritedOnly.remove(check.oid()));
    }
}
