package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.TableStmt.AlterSeqStmt;
import dev.mainstay.sql.ast.TableStmt.CreateSeqStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Sequence;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER SEQUENCE, and the sequences behind serial and identity columns.
public final class SequenceDdl {

    private final DdlStatement ddl;

    public SequenceDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreateSeqStmt statement) {
        var name = statement.sequence();
        int namespace = ddl.creationNamespace(name);
        if (new NameAvailability(ddl).exists(namespace, name.relname(), statement.ifNotExists())) {
            return;
        }
        var options = new SequenceOptions(ddl, statement.options(), false);
        var draft = draft(namespace, name.relname(), options.apply(null, 0));
        draft.isUnlogged = name.relpersistence() == Persistence.UNLOGGED;
        var owned = options.option("owned_by");
        var sequence = draft.build();
        ddl.put(owned == null ? sequence : owned(sequence, owned));
    }

    private RelationDraft draft(int namespace, String name, Sequence sequence) {
        ddl.checkCreatable(namespace, name);
        var draft =
                new RelationDraft(
                        ddl.newOid(), namespace, name, RelationKind.SEQUENCE, ddl.owner());
        draft.storage = draft.oid;
        draft.sequence = sequence;
        draft.session = ddl.session(namespace);
        int number = 0;
        for (var column : List.of("last_value", "log_cnt", "is_called")) {
            number++;
            int type = number == 3 ? Oids.BOOL : Oids.INT8;
            draft.columns.add(Column.of(number, column, type).withIsNotNull(true));
        }
        return draft;
    }

    /// Builds the sequence of a serial or identity column.
    Relation create(
            RelationDraft table,
            String column,
            int number,
            SequenceOptions options,
            int type,
            GeneratedNames naming) {
        var named = options.option("sequence_name");
        int namespace = table.namespace;
        var name =
                named != null && named.arg() instanceof DefElem.Names(var names)
                        ? names.getLast()
                        : naming.relation(table.name, column, "seq", namespace, false);
        var given = options.apply(null, type);
        var sequence = given.withOwnerTable(table.oid).withOwnerColumn(number);
        var draft = draft(namespace, name, sequence);
        draft.owner = table.owner;
        draft.isUnlogged = table.isUnlogged;
        if (new NameAvailability(ddl).exists(namespace, name, false)) {
            throw ObjectErrors.relationExists(name);
        }
        ddl.reportImplicit(
                table.oid,
                "will create implicit sequence \"%s\" for serial column \"%s.%s\""
                        .formatted(name, table.name, column));
        return draft.build();
    }

    public void alter(AlterSeqStmt statement) {
        var name = statement.sequence();
        if (statement.missingOk() && ddl.find(name) == null) {
            ddl.notice("relation \"" + name.relname() + "\" does not exist, skipping");
            return;
        }
        var found = ddl.get(name);
        var relation = get(name.text(), found);
        ddl.permissions().checkOwner(found);
        ddl.lock(relation, TableLockMode.SHARE_ROW_EXCLUSIVE);
        var options = new SequenceOptions(ddl, statement.options(), false);
        var changed = alter(relation, options);
        var owned = options.option("owned_by");
        ddl.put(owned == null ? changed : owned(changed, owned));
    }

    static Relation get(String name, DdlStatement.Resolved found) {
        if (found.kind() != RelationKind.SEQUENCE) {
            throw ObjectErrors.wrongKind(name, "a sequence");
        }
        return found.relation();
    }

    /// Applies the options. RESTART takes a new storage number, which makes it transactional.
    Relation alter(Relation relation, SequenceOptions options) {
        var draft = new RelationDraft(relation);
        draft.sequence = options.apply(relation.sequence(), 0);
        if (options.option("restart") != null) {
            draft.storage = ddl.newOid();
        }
        return draft.build();
    }

    /// Gives the sequence of an identity column that column's new type.
    void setType(Column column, int table, int type) {
        var sequence = of(table, column.number());
        if (sequence != null) {
            var draft = new RelationDraft(sequence);
            draft.sequence =
                    new SequenceOptions(ddl, List.of(), true).apply(sequence.sequence(), type);
            ddl.put(draft.build());
        }
    }

    /// Restarts a sequence at its START value, for TRUNCATE … RESTART IDENTITY.
    void restart(Relation relation) {
        ddl.lock(relation, TableLockMode.SHARE_ROW_EXCLUSIVE);
        var restart = new DefElem(null, "restart", null, -1);
        ddl.put(alter(relation, new SequenceOptions(ddl, List.of(restart), false)));
    }

    private Relation owned(Relation sequence, DefElem option) {
        var known = sequence.sequence();
        if (known == null || !(option.arg() instanceof DefElem.Names(var names))) {
            throw new IllegalStateException("OWNED BY without a name");
        }
        if (known.isIdentity()) {
            throw SqlErrors.notSupported("cannot change ownership of identity sequence")
                    .withDetail(
                            "Sequence \"%s\" is linked to table \"%s\"."
                                    .formatted(sequence.name(), tableName(known)));
        }
        if (names.size() == 1) {
            if (!names.getFirst().equals("none")) {
                throw SqlErrors.syntax("invalid OWNED BY option")
                        .withHint("Specify OWNED BY table.column or OWNED BY NONE.");
            }
            return withOwner(sequence, known, 0, 0);
        }
        var schema = QualifiedName.ofParent(names, ddl.view()).schema();
        var tableName = names.get(names.size() - 2);
        var found = ddl.find(schema, tableName);
        if (found == null) {
            throw ObjectErrors.noRelation((schema == null ? "" : schema + ".") + tableName);
        }
        var table = found.relation();
        if (!found.kind().isTable() && found.kind() != RelationKind.VIEW) {
            throw SqlErrors.wrongObjectType(
                    "sequence cannot be owned by relation \"" + table.name() + "\"");
        }
        if (table.owner() != sequence.owner()) {
            throw SqlErrors.wrongState("sequence must have same owner as table it is linked to");
        }
        if (table.namespace() != sequence.namespace()) {
            throw SqlErrors.wrongState("sequence must be in same schema as table it is linked to");
        }
        var column = table.requireColumn(names.getLast());
        return withOwner(sequence, known, table.oid(), column.number());
    }

    private String tableName(Sequence sequence) {
        var table = ddl.view().relation(sequence.ownerTable());
        return table == null ? "" : table.name();
    }

    static Relation withOwner(Relation relation, Sequence known, int table, int column) {
        var draft = new RelationDraft(relation);
        draft.sequence = known.withOwnerTable(table).withOwnerColumn(column);
        return draft.build();
    }

    /// Returns the reference from a column's default to its sequence.
    static Relation.Reference reference(int column, Relation sequence) {
        return new Relation.Reference(column, BuiltInObjects.CLASS_RELATION, sequence.oid(), 0);
    }

    /// Returns the sequence that a column owns, or null.
    @Nullable Relation of(int table, int column) {
        for (var relation : ddl.view().relationsMentioning(table)) {
            var sequence = relation.sequence();
            if (sequence != null
                    && sequence.ownerTable() == table
                    && sequence.ownerColumn() == column) {
                return relation;
            }
        }
        return null;
    }

    /// Changes the owner of a relation and of the sequences that its columns own.
    public void changeOwner(Relation relation, int owner) {
        var draft = new RelationDraft(relation);
        draft.owner = owner;
        ddl.put(draft.build());
        for (var other : ddl.view().relationsMentioning(relation.oid())) {
            var sequence = other.sequence();
            if (sequence != null && sequence.ownerTable() == relation.oid()) {
                changeOwner(other, owner);
            }
        }
    }
}
