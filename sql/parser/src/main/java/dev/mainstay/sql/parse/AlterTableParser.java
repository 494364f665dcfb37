package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.AlterTableCmd.AttachPartition;
import dev.mainstay.sql.ast.AlterTableCmd.DetachPartition;
import dev.mainstay.sql.ast.ObjectStmt.AlterObjectSchemaStmt;
import dev.mainstay.sql.ast.ObjectStmt.RenameStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.AlterSeqStmt;
import dev.mainstay.sql.ast.TableStmt.AlterTableStmt;
import java.util.ArrayList;

/// Parses ALTER TABLE, and ALTER of other relations, which have the same actions.
final class AlterTableParser {

    private AlterTableParser() {}

    /// Parses the statement, starting at IF EXISTS or the relation's name.
    static Statement read(Tokens t, ObjectType kind) {
        var from = t.index();
        if (t.is(ALL, IN)) {
            t.rewind(from);
            return UnsupportedParser.rest(t, "ALTER " + kind.keywords());
        }
        var ifExists = NameParser.ifExists(t);
        var isTable = kind == ObjectType.TABLE || kind == ObjectType.FOREIGN_TABLE;
        var relation = isTable ? FromParser.relation(t) : NameParser.relation(t);
        if (t.accept(RENAME)) {
            return rename(t, kind, relation, ifExists);
        }
        if (t.is(SET, SCHEMA)) {
            t.skip(2);
            return new AlterObjectSchemaStmt(kind, relation, null, NameParser.column(t), ifExists);
        }
        if (kind == ObjectType.SEQUENCE && DefinitionParser.isSequenceOption(t)) {
            return new AlterSeqStmt(relation, DefinitionParser.sequence(t), ifExists);
        }
        if (t.is(DEPENDS) || t.is(NO, DEPENDS)) {
            return UnsupportedParser.rest(t, "ALTER " + kind.keywords());
        }
        var actions = new ArrayList<AlterTableCmd>();
        if (t.is(ATTACH) || t.is(DETACH)) {
            actions.add(partition(t, kind));
        } else {
            actions.addAll(t.list(() -> AlterActionParser.read(t)));
        }
        return new AlterTableStmt(relation, actions, kind, ifExists);
    }

    private static Statement rename(
            Tokens t, ObjectType kind, RangeVar relation, boolean ifExists) {
        if (t.accept(TO)) {
            return new RenameStmt(kind, null, relation, null, null, NameParser.column(t), ifExists);
        }
        var isConstraint = t.accept(CONSTRAINT);
        if (!isConstraint) {
            t.accept(COLUMN);
        }
        var name = NameParser.column(t);
        t.expect(TO);
        return new RenameStmt(
                isConstraint ? ObjectType.TABCONSTRAINT : ObjectType.COLUMN,
                kind,
                relation,
                null,
                name,
                NameParser.column(t),
                ifExists);
    }

    private static AlterTableCmd partition(Tokens t, ObjectType kind) {
        var isAttached = t.accept(ATTACH);
        if (!isAttached) {
            t.skip();
        }
        t.expect(PARTITION);
        var name = NameParser.relation(t);
        if (isAttached) {
            return new AttachPartition(
                    name, kind == ObjectType.INDEX ? null : PartitionParser.bound(t));
        }
        var isConcurrent = t.accept(CONCURRENTLY);
        return new DetachPartition(name, isConcurrent, !isConcurrent && t.accept(FINALIZE));
    }
}
