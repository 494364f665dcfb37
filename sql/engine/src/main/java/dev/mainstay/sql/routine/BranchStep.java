package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.NamedTypes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// IF or CASE: runs the first branch whose condition holds.
final class BranchStep extends RoutineStep {

    /// The name of the hidden variable for the operand of CASE. No unquoted name can equal it.
    static final String OPERAND = "case operand";

    record Branch(RoutineExpression condition, RoutineStep steps) {}

    /// The operand of CASE, and the record variable that holds it in the field `value`.
    record Operand(VariableSlot slot, RoutineExpression expression) {

        void run(Frame frame) {
            var value = expression.value(frame);
            var type = frame.type(expression.type());
            frame.set(
                    slot,
                    RowTypes.record(
                            NamedTypes.of(List.of("value"), List.of(type)),
                            new @Nullable Object[] {value}));
        }
    }

    private final String title;

    private final @Nullable Operand operand;

    private final List<Branch> branches;

    /// The ELSE branch; null for a CASE without ELSE, which fails if no branch matches.
    private final @Nullable RoutineStep otherwise;

    BranchStep(
            String title,
            @Nullable Operand operand,
            List<Branch> branches,
            @Nullable RoutineStep otherwise,
            int line) {
        super(line);
        this.title = title;
        this.operand = operand;
        this.branches = branches;
        this.otherwise = otherwise;
    }

    @Override
    String title() {
        return title;
    }

    @Override
    ControlFlow run(Frame frame) {
        if (operand != null) {
            operand.run(frame);
        }
        for (var branch : branches) {
            if (branch.condition.isTrue(frame)) {
                return branch.steps.run(frame);
            }
        }
        if (otherwise == null) {
            throw new SqlException(SqlState.CASE_NOT_FOUND, "case not found")
                    .withHint("CASE statement is missing ELSE part.");
        }
        return otherwise.run(frame);
    }
}
