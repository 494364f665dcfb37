package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.index.KeyConstraintDdl;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ConstraintKind;

/// ADD CONSTRAINT … USING INDEX: turns a unique index into a key.
final class KeyFromIndex {

    private final AlterTableState table;

    KeyFromIndex(AlterTableState table) {
        this.table = table;
    }

    void run(Constraint constraint) {
        var draft = table.draft;
        var index = index(String.valueOf(constraint.indexname()));
        boolean isPrimary = constraint.contype() == ConstrType.PRIMARY;
        if (isPrimary && draft.primary() != null) {
            throw ObjectErrors.twoPrimaryKeys(draft.name);
        }
        var given = constraint.conname();
        var name = given == null ? index.name() : given;
        if (!name.equals(index.name())) {
            table.ddl.notice(
                    "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"%s\" to \"%s\""
                            .formatted(index.name(), name));
            new NameAvailability(table.ddl).exists(draft.namespace, name, false);
        }
        draft.indexes.remove(index);
        var key =
                index.withName(name)
                        .withIsPrimary(isPrimary)
                        .withIsDeferrable(constraint.attributes().deferrable());
        // The entries of a deferrable key are encoded differently.
        table.needsRewrite |= key.isDeferrable();
        draft.add(key);
        if (isPrimary) {
            for (var part : key.parts()) {
                new NotNullActions(table).setForKey(draft.columns.get(part.column() - 1));
            }
            table.needsRewrite = true;
        }
        var kind = isPrimary ? ConstraintKind.PRIMARY_KEY : ConstraintKind.UNIQUE;
        draft.constraints.add(
                KeyConstraintDdl.enforcedBy(
                        key, table.ddl.newOid(), kind, constraint.attributes()));
    }

    private Index index(String name) {
        for (var index : table.draft.indexes) {
            if (index.name().equals(name)) {
                check(index);
                return index;
            }
        }
        throw SqlErrors.undefinedObject("index \"" + name + "\" does not exist");
    }

    private void check(Index index) {
        for (var constraint : table.draft.constraints) {
            if (constraint.kind() != ConstraintKind.FOREIGN_KEY
                    && constraint.index() == index.oid()) {
                throw SqlErrors.wrongState(
                        "index \"" + index.name() + "\" is already associated with a constraint");
            }
        }
        if (!index.isValid()) {
            throw SqlErrors.wrongState("index \"" + index.name() + "\" is not valid");
        }
        for (int i = 0; i < index.parts().size(); i++) {
            var part = index.parts().get(i);
            if (part.column() != 0
                    && part.collation() != table.draft.columns.get(part.column() - 1).collation()) {
                throw SqlErrors.wrongObjectType(
                                "index \"%s\" column number %d does not have default sorting behavior"
                                        .formatted(index.name(), i + 1))
                        .withDetail(
                                "Cannot create a primary key or unique constraint using such an"
                                        + " index.");
            }
        }
        var why =
                !index.isUnique()
                        ? "is not a unique index"
                        : index.predicate() != null
                                ? "is a partial index"
                                : index.parts().stream().anyMatch(part -> part.column() == 0)
                                        ? "contains expressions"
                                        : null;
        if (why != null) {
            throw SqlErrors.wrongObjectType("\"" + index.name() + "\" " + why)
                    .withDetail(
                            "Cannot create a primary key or unique constraint using such an"
                                    + " index.");
        }
    }
}
