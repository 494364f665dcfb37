package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.TableElement.Attributes;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TableElement.TableLikeClause;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.CreateStmt;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.ddl.index.ExclusionDdl;
import dev.mainstay.sql.ddl.index.KeyConstraintDdl;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.kind.RelationKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE TABLE: adds the columns first, then keys, checks and foreign keys.
public final class CreateTable {

    private final DdlStatement ddl;
    private final GeneratedNames naming;
    private final ColumnDdl columns;

    private final List<KeyConstraintDdl.KeySpec> keys = new ArrayList<>();
    private final List<Constraint> checks = new ArrayList<>();
    private final List<Constraint> exclusions = new ArrayList<>();

    /// A foreign key and its referencing columns.
    private record Referring(Constraint constraint, List<String> columns) {}

    private final List<Referring> references = new ArrayList<>();

    public CreateTable(DdlStatement ddl) {
        this.ddl = ddl;
        this.naming = new GeneratedNames(ddl);
        this.columns = new ColumnDdl(ddl, naming);
    }

    public void run(CreateStmt statement) {
        checkSupported(statement);
        var draft = begin(statement.relation(), statement.ifNotExists());
        if (draft == null) {
            return;
        }
        draft.options = StorageParameters.TABLE.read(statement.options());
        new OnCommitActions(ddl).remember(draft, statement.oncommit());
        var child = new NewChild(ddl, statement, draft);
        child.addColumns();
        var likes = new ArrayList<LikeClause>();
        for (var element : statement.tableElts()) {
            switch (element) {
                case ColumnDef column -> {
                    if (!child.addOptions(column)) {
                        columns.add(draft, column);
                    }
                    column.constraints().forEach(c -> classify(c, List.of(column.colname())));
                }
                case Constraint constraint -> classify(constraint, constraint.keys());
                case TableLikeClause like -> {
                    var copied = new LikeClause(ddl, naming, like);
                    copied.addColumns(draft, columns);
                    likes.add(copied);
                }
            }
        }
        // A default or check may name the sequence of another column.
        columns.sequences.forEach(ddl::put);
        child.addRules();
        for (var element : statement.tableElts()) {
            if (element instanceof ColumnDef column) {
                columns.finish(draft, column);
            }
        }
        if (statement.partspec() != null) {
            new PartitionKeyDdl(ddl, draft).define(statement.partspec());
        }
        child.addParts(naming);
        new KeyConstraintDdl(ddl, naming).add(draft, keys);
        exclusions.forEach(exclusion -> new ExclusionDdl(ddl, naming).add(draft, exclusion));
        checks.forEach(check -> new CheckConstraintDdl(ddl, naming).add(draft, check));
        likes.forEach(like -> like.addRest(draft));
        references.forEach(reference ->
                new ForeignKeyDdl(ddl, naming).add(draft, reference.constraint, reference.columns));
        new NotNullDdl(ddl, draft).declareAll(statement.tableElts());
        ddl.put(draft.build());
        likes.forEach(like -> like.addStatistics(draft));
        likes.forEach(like -> like.addComments(draft));
        child.finish();
    }

    private static void checkSupported(CreateStmt statement) {

        if (statement.ofTypename() != null) {
            throw SqlException.unsupported("CREATE TABLE … OF");
        }
    }

    /// Returns the draft of a new table without columns, or null if IF NOT EXISTS found one.
    @Nullable RelationDraft begin(RangeVar name, boolean ifNotExists) {
        int namespace = namespace(name);
        var table = name.relname();
        if (new NameAvailability(ddl).exists(namespace, table, ifNotExists)) {
            return null;
        }
        return draft(
                ddl,
                namespace,
                table,
                RelationKind.TABLE,
                name.relpersistence() == Persistence.UNLOGGED);
    }

    private int namespace(RangeVar name) {
        try {
            return ddl.creationNamespace(name);
        } catch (SqlException e) {
            throw e.state() == SqlState.INSUFFICIENT_PRIVILEGE ? e.at(name.location() + 1) : e;
        }
    }

    /// Returns the draft of a new relation, with oids for its row type.
    public static RelationDraft draft(
            DdlStatement ddl, int namespace, String name, RelationKind kind, boolean isUnlogged) {
        ddl.checkCreatable(namespace, name);
        new NameAvailability(ddl).checkRowType(namespace, name);
        var draft = new RelationDraft(ddl.newOid(), namespace, name, kind, ddl.owner());
        draft.storage =
                kind == RelationKind.TABLE || kind == RelationKind.MATERIALIZED_VIEW
                        ? draft.oid
                        : 0;
        draft.rowArrayType = ddl.newOid();
        draft.rowType = ddl.newOid();
        draft.session = ddl.session(namespace);
        draft.isUnlogged = isUnlogged;
        return draft;
    }

    private void classify(Constraint constraint, List<String> on) {
        switch (constraint.contype()) {
            case PRIMARY, UNIQUE -> {
                if (constraint.indexname() != null) {
                    throw SqlErrors.syntax("USING INDEX is not supported in CREATE TABLE");
                }
                keys.add(new KeyConstraintDdl.KeySpec(constraint, on));
            }
            case CHECK -> checks.add(valid(constraint));
            case FOREIGN -> {
                var key = constraint.fk();
                boolean isOfTable = key != null && !key.fkAttrs().isEmpty();
                references.add(
                        new Referring(
                                valid(constraint), key != null && isOfTable ? key.fkAttrs() : on));
            }
            case EXCLUSION -> exclusions.add(constraint);
            case NULL, NOTNULL, DEFAULT, IDENTITY, GENERATED -> {
                assert constraint.contype() != ConstrType.CHECK;
            }
        }
    }

    /// Takes NOT VALID away, because a new table has no row that could violate the constraint.
    private static Constraint valid(Constraint constraint) {
        var written = constraint.attributes();
        return constraint.withAttributes(
                new Attributes(
                        written.deferrable(),
                        written.initdeferred(),
                        written.isNoInherit(),
                        false,
                        written.isEnforced()));
    }
}
