package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt.TransactionStmt;
import dev.mainstay.sql.ast.SessionStmt.TransactionStmtKind;
import java.util.List;

/// Parses BEGIN, COMMIT, ROLLBACK and the other transaction statements.
final class TransactionParser {

    private TransactionParser() {}

    static TransactionStmt read(Tokens t) {
        var word = t.peek();
        t.skip();
        switch (word) {
            case BEGIN -> {
                optionalWord(t);
                return begin(t, TransactionStmtKind.BEGIN);
            }
            case START -> {
                t.expect(TRANSACTION);
                return begin(t, TransactionStmtKind.START);
            }
            case SAVEPOINT -> {
                return named(TransactionStmtKind.SAVEPOINT, NameParser.column(t));
            }
            case RELEASE -> {
                skipSavepoint(t);
                return named(TransactionStmtKind.RELEASE, NameParser.column(t));
            }
            case PREPARE -> {
                t.expect(TRANSACTION);
                return global(TransactionStmtKind.PREPARE, t.expect(SCONST));
            }
            case COMMIT, ROLLBACK -> {
                if (t.accept(PREPARED)) {
                    var kind =
                            word == COMMIT
                                    ? TransactionStmtKind.COMMIT_PREPARED
                                    : TransactionStmtKind.ROLLBACK_PREPARED;
                    return global(kind, t.expect(SCONST));
                }
            }
            default -> {}
        }
        optionalWord(t);
        if (word == ROLLBACK && t.accept(TO)) {
            skipSavepoint(t);
            return named(TransactionStmtKind.ROLLBACK_TO, NameParser.column(t));
        }
        var isCommit = word == COMMIT || word == END;
        return new TransactionStmt(
                isCommit ? TransactionStmtKind.COMMIT : TransactionStmtKind.ROLLBACK,
                List.of(),
                null,
                null,
                chain(t));
    }

    private static void skipSavepoint(Tokens t) {
        if (t.is(SAVEPOINT) && t.peek(1).isColumnName()) {
            t.skip();
        }
    }

    private static void optionalWord(Tokens t) {
        if (!t.accept(WORK)) {
            t.accept(TRANSACTION);
        }
    }

    private static boolean chain(Tokens t) {
        if (!t.accept(AND)) {
            return false;
        }
        var isNot = t.accept(NO);
        t.expect(CHAIN);
        return !isNot;
    }

    private static TransactionStmt begin(Tokens t, TransactionStmtKind kind) {
        var modes = SettingParser.isMode(t) ? SettingParser.modes(t) : List.<DefElem>of();
        return new TransactionStmt(kind, modes, null, null, false);
    }

    private static TransactionStmt named(TransactionStmtKind kind, String name) {
        return new TransactionStmt(kind, List.of(), name, null, false);
    }

    private static TransactionStmt global(TransactionStmtKind kind, String id) {
        return new TransactionStmt(kind, List.of(), null, id, false);
    }
}
