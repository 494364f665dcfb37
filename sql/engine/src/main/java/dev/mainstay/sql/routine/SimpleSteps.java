package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// The statements NULL, ASSERT, COMMIT and ROLLBACK.
final class SimpleSteps {

    private SimpleSteps() {}

    static final class NullStatement extends RoutineStep {

        NullStatement(int line) {
            super(line);
        }

        @Override
        String title() {
            return "NULL";
        }

        @Override
        ControlFlow run(Frame frame) {
            return ControlFlow.NEXT;
        }
    }

    static final class Assert extends RoutineStep {

        private final RoutineExpression condition;
        private final @Nullable RoutineExpression message;

        Assert(RoutineExpression condition, @Nullable RoutineExpression message, int line) {
            super(line);
            this.condition = condition;
            this.message = message;
        }

        @Override
        String title() {
            return "ASSERT";
        }

        @Override
        ControlFlow run(Frame frame) {
            if ("on".equals(frame.host.env().setting("plpgsql.check_asserts"))
                    && !condition.isTrue(frame)) {
                var text = message == null ? null : message.value(frame);
                throw new SqlException(
                        SqlState.ASSERT_FAILURE,
                        text == null || message == null
                                ? "assertion failed"
                                : String.valueOf(frame.text(text, message.type())));
            }
            return ControlFlow.NEXT;
        }
    }

    static final class EndTransaction extends RoutineStep {

        private final boolean isCommit;
        private final boolean isChained;

        EndTransaction(boolean isCommit, boolean isChained, int line) {
            super(line);
            this.isChained = isChained;
            this.isCommit = isCommit;
        }

        @Override
        String title() {
            return isCommit ? "COMMIT" : "ROLLBACK";
        }

        @Override
        ControlFlow run(Frame frame) {
            frame.host.endTransaction(isCommit, isChained);
            return ControlFlow.NEXT;
        }
    }
}
