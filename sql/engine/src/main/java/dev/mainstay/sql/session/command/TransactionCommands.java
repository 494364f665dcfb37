package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt.TransactionStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.TransactionBlock;
import dev.mainstay.sql.session.statement.CommandTag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes BEGIN, COMMIT, ROLLBACK and the savepoint commands.
final class TransactionCommands {

    private final SessionContext context;

    TransactionCommands(SessionContext context) {
        this.context = context;
    }

    RunningStatement run(TransactionStmt statement) {
        switch (statement.kind()) {
            case PREPARE, COMMIT_PREPARED, ROLLBACK_PREPARED ->
                    context.modes.checkNotStandby(CommandTag.of(statement));
            default -> {}
        }
        var name = statement.savepointName();
        if (name == null && !context.client.mayControlTransaction()) {
            throw new SqlException(
                    SqlState.INVALID_TRANSACTION_STATE,
                    CommandTag.of(statement)
                            + " cannot run in a transaction that the call commits");
        }
        return switch (statement.kind()) {
            case BEGIN, START -> begin(statement);
            case COMMIT -> {
                context.failover.expectCommit(statement.chain() ? null : "COMMIT");
                var tag = context.block.state() == TransactionBlock.State.FAILED;
                end(statement, "COMMIT", !tag);
                yield RunningStatement.done(tag ? "ROLLBACK" : "COMMIT");
            }
            case ROLLBACK -> {
                end(statement, "ROLLBACK", false);
                yield RunningStatement.done("ROLLBACK");
            }
            case SAVEPOINT -> savepoint(name);
            case RELEASE -> {
                checkBlock("RELEASE SAVEPOINT");
                context.block.release(String.valueOf(name));
                yield RunningStatement.done("RELEASE");
            }
            case ROLLBACK_TO -> rollbackTo(name);
            case PREPARE -> prepare(statement);
            case COMMIT_PREPARED, ROLLBACK_PREPARED -> {
                context.checkAlone(CommandTag.of(statement));
                throw SqlErrors.undefinedObject(
                        "prepared transaction with identifier \""
                                + statement.gid()
                                + "\" does not exist");
            }
        };
    }

    private RunningStatement begin(TransactionStmt statement) {
        if (context.block.isOpen()) {
            context.warn(
                    SqlState.ACTIVE_SQL_TRANSACTION, "there is already a transaction in progress");
        } else {
            context.block.open();
        }
        set(statement.options());
        return RunningStatement.done(CommandTag.of(statement));
    }

    /// Applies transaction modes, such as the isolation level.
    void set(List<DefElem> options) {
        for (var option : options) {
            var value = option.text();
            context.settings.set(option.defname(), value == null ? "on" : value, true);
        }
    }

    private void end(TransactionStmt statement, String word, boolean isCommit) {
        boolean isBlock = context.block.state() != TransactionBlock.State.IMPLICIT;
        if (!isBlock) {
            if (statement.chain()) {
                throw notInBlock(word + " AND CHAIN");
            }
            context.warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress");
        }
        var modes = context.modes.current();
        if (isCommit) {
            context.commit();
            // From here on, error 57014 would claim a rollback.
            context.cancellation.end();
        } else {
            context.rollback();
        }
        if (statement.chain()) {
            context.block.start(context.env.statementMicros());
            context.modes.restore(modes);
            context.block.open();
        }
    }

    private RunningStatement savepoint(@Nullable String name) {
        checkBlock("SAVEPOINT");
        context.block.savepoint(String.valueOf(name));
        return RunningStatement.done("SAVEPOINT");
    }

    private RunningStatement rollbackTo(@Nullable String name) {
        if (context.block.state() != TransactionBlock.State.FAILED) {
            checkBlock("ROLLBACK TO SAVEPOINT");
        }
        context.block.rollbackTo(String.valueOf(name));
        context.env.forgetCatalog();
        return RunningStatement.done("ROLLBACK");
    }

    private RunningStatement prepare(TransactionStmt statement) {
        boolean isFailed = context.block.state() == TransactionBlock.State.FAILED;
        if (!context.block.isOpen() && !isFailed && context.isInMultiStatementQuery) {
            context.warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress");
        } else if (!context.block.isOpen()) {
            end(statement, "PREPARE TRANSACTION", false);
            return RunningStatement.done("ROLLBACK");
        }
        context.rollback();
        throw SqlErrors.wrongState("prepared transactions are disabled")
                .withHint("Set max_prepared_transactions to a nonzero value.");
    }

    private void checkBlock(String what) {
        if (!context.block.isOpen()) {
            throw notInBlock(what);
        }
    }

    static SqlException notInBlock(String what) {
        return new SqlException(
                SqlState.NO_ACTIVE_SQL_TRANSACTION,
                what + " can only be used in transaction blocks");
    }
}
