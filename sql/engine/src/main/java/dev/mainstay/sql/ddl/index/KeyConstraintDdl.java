package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableElement.Attributes;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.system.IndexColumns;
import java.util.ArrayList;
import java.util.List;

/// PRIMARY KEY and UNIQUE: a constraint and the index that enforces it.
public final class KeyConstraintDdl {

    private final DdlStatement ddl;
    private final GeneratedNames naming;

    public KeyConstraintDdl(DdlStatement ddl, GeneratedNames naming) {
        this.ddl = ddl;
        this.naming = naming;
    }

    /// @param columns the key's columns: those that the constraint names, or the column that it is
    ///   written on
    public record KeySpec(TableElement.Constraint constraint, List<String> columns) {

        boolean isPrimary() {
            return constraint.contype() == ConstrType.PRIMARY;
        }

        boolean isSame(KeySpec other) {
            var mine = constraint.attributes();
            var others = other.constraint.attributes();
            return columns.equals(other.columns)
                    && constraint.including().equals(other.constraint.including())
                    && constraint.nullsNotDistinct() == other.constraint.nullsNotDistinct()
                    && constraint.withoutOverlaps() == other.constraint.withoutOverlaps()
                    && mine.deferrable() == others.deferrable()
                    && mine.initdeferred() == others.initdeferred();
        }
    }

    /// Adds all keys of a new table, the primary key first. Equal keys are added once.
    public void add(RelationDraft table, List<KeySpec> wanted) {
        var kept = new ArrayList<KeySpec>();
        for (var key : wanted) {
            check(table, key);
            if (key.isPrimary()) {
                if (hasPrimaryKey(table) || (!kept.isEmpty() && kept.getFirst().isPrimary())) {
                    throw twoPrimaryKeys(table, key.constraint);
                }
                kept.addFirst(key);
            } else {
                kept.add(key);
            }
        }
        for (int i = 0; i < kept.size(); i++) {
            var key = kept.get(i);
            for (int j = kept.size() - 1; j > i; j--) {
                var other = kept.get(j);
                boolean haveNames =
                        key.constraint.conname() != null && other.constraint.conname() != null;
                if (key.isSame(other) && !haveNames) {
                    kept.remove(j);
                    if (key.constraint.conname() == null && other.constraint.conname() != null) {
                        key = new KeySpec(named(key.constraint, other.constraint), key.columns);
                    }
                }
            }
            create(table, key);
        }
    }

    private static TableElement.Constraint named(
            TableElement.Constraint constraint, TableElement.Constraint by) {
        return constraint.withConname(by.conname());
    }

    private static SqlException twoPrimaryKeys(
            RelationDraft table, TableElement.Constraint constraint) {
        return ObjectErrors.twoPrimaryKeys(table.name).at(constraint.location() + 1);
    }

    private static void check(RelationDraft table, KeySpec key) {
        var seen = new ArrayList<String>();
        for (var name : key.columns) {
            if (table.column(name) == null) {
                SystemColumnNames.checkNoIndex(name);
                throw ObjectErrors.noKeyColumn(name).at(key.constraint.location() + 1);
            }
            if (seen.contains(name)) {
                throw new SqlException(
                                SqlState.DUPLICATE_COLUMN,
                                "column \"%s\" appears twice in %s constraint"
                                        .formatted(
                                                name, key.isPrimary() ? "primary key" : "unique"))
                        .at(key.constraint.location() + 1);
            }
            seen.add(name);
        }
    }

    /// Adds a key to an existing table. Returns its index, which the caller must fill.
    public Index addToExisting(RelationDraft table, TableElement.Constraint constraint) {
        var key = new KeySpec(constraint, constraint.keys());
        if (key.isPrimary()) {
            for (var name : key.columns) {
                if (table.column(name) == null) {
                    SystemColumnNames.checkNoIndex(name);
                    throw ObjectErrors.noColumn(name, table.name);
                }
            }
        }
        check(table, key);
        if (key.isPrimary() && hasPrimaryKey(table)) {
            throw twoPrimaryKeys(table, constraint).at(0);
        }
        return create(table, key);
    }

    private static boolean hasPrimaryKey(RelationDraft table) {
        return table.indexes.stream().anyMatch(Index::isPrimary);
    }

    private Index create(RelationDraft table, KeySpec key) {
        var constraint = key.constraint;
        for (var name : key.isPrimary() ? key.columns : List.<String>of()) {
            table.change(column(table, name), draft -> draft.withIsNotNull(true));
        }
        var index =
                constraint.withoutOverlaps()
                        ? new ExclusionDdl(ddl, naming).temporalIndex(table, constraint)
                        : uniqueIndex(table, key);
        var made =
                index.withName(name(table, key, index))
                        .withIsPrimary(key.isPrimary())
                        .withIsDeferrable(constraint.attributes().deferrable());
        table.add(made);
        ddl.reportImplicitIndex(table, key.isPrimary() ? "PRIMARY KEY" : "UNIQUE", made.name());
        var kind = key.isPrimary() ? ConstraintKind.PRIMARY_KEY : ConstraintKind.UNIQUE;
        table.constraints.add(enforcedBy(made, ddl.newOid(), kind, constraint.attributes()));
        return made;
    }

    private Index uniqueIndex(RelationDraft table, KeySpec key) {
        var constraint = key.constraint;
        var parts = new ArrayList<Part>();
        for (var name : key.columns) {
            var column = column(table, name);
            parts.add(
                    new Part(
                            column.number(),
                            null,
                            column.type(),
                            false,
                            false,
                            OperatorClasses.of(column.type(), ddl.view()),
                            column.collation(),
                            KeyVersions.NEWEST,
                            IndexCollations.collator(
                                    column.type(),
                                    column.collation(),
                                    OperatorClasses.of(column.type(), ddl.view()),
                                    ddl.view())));
        }
        var included = new ArrayList<Integer>();
        constraint.including().forEach(name -> included.add(column(table, name).number()));
        return Index.of(ddl.newOid())
                .withParts(parts)
                .withIncluded(included)
                .withIsUnique(true)
                .withAreNullsDistinct(!constraint.nullsNotDistinct())
                .withOptions(StorageParameters.INDEX.read(constraint.options()));
    }

    /// Returns the constraint that an index enforces, under the index's name.
    public static Constraint enforcedBy(
            Index index, int oid, ConstraintKind kind, Attributes attributes) {
        return Constraint.of(oid, index.name(), kind)
                .withColumns(index.parts().stream().map(Part::column).toList())
                .withIndex(index.oid())
                .withIsDeferrable(attributes.deferrable())
                .withIsDeferred(attributes.initdeferred())
                .withIsValidated(!attributes.skipValidation());
    }

    private static Column column(RelationDraft table, String name) {
        var column = table.column(name);
        if (column == null) {
            throw ObjectErrors.noKeyColumn(name);
        }
        return column;
    }

    private String name(RelationDraft table, KeySpec key, Index index) {
        var given = key.constraint.conname();
        if (given == null) {
            return key.isPrimary()
                    ? naming.relation(table.name, null, "pkey", table.namespace, true)
                    : naming.relation(
                            table.name,
                            GeneratedNames.columns(IndexColumns.names(table.build(), index)),
                            "key",
                            table.namespace,
                            true);
        }
        return reserve(table, given);
    }

    /// Returns a name that the user has given to a constraint and its index, or throws if it is
    /// taken.
    String reserve(RelationDraft table, String given) {
        new NameAvailability(ddl).exists(table.namespace, given, false);
        table.checkNewConstraintName(given);
        naming.reserve(given);
        return given;
    }
}
