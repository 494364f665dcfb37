package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.AlterTableCmd;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Orders the actions of one ALTER TABLE into passes, as PostgreSQL does: drops come first, and
/// constraints once all columns exist.
final class AlterTablePasses {

    private enum Pass {
        DROP,
        TYPE,
        COLUMN,
        EXPRESSION,
        NOT_NULL,
        KEY,
        CONSTRAINT,
        REST
    }

    private final Map<Pass, List<AlterTableCmd>> passes = new EnumMap<>(Pass.class);

    void add(AlterTableCmd action) {
        actions(pass(action)).add(action);
    }

    private List<AlterTableCmd> actions(Pass pass) {
        return passes.computeIfAbsent(pass, _ -> new ArrayList<>());
    }

    /// Runs the actions pass by pass. An action may add others to its own pass or a later one.
    void forEach(Consumer<AlterTableCmd> worker) {
        for (var pass : Pass.values()) {
            // The list may grow during the loop.
            for (int i = 0; i < actions(pass).size(); i++) {
                worker.accept(actions(pass).get(i));
            }
        }
    }

    private static Pass pass(AlterTableCmd action) {
        return switch (action) {
            case AlterTableCmd.DropColumn _,
                    AlterTableCmd.DropConstraint _,
                    AlterTableCmd.DropNotNull _,
                    AlterTableCmd.DropIdentity _,
                    AlterTableCmd.DropExpression _ ->
                    Pass.DROP;
            case AlterTableCmd.ColumnDefault change ->
                    change.def() == null ? Pass.DROP : Pass.CONSTRAINT;
            case AlterTableCmd.AlterColumnType _ -> Pass.TYPE;
            case AlterTableCmd.AddColumn _ -> Pass.COLUMN;
            case AlterTableCmd.SetExpression _ -> Pass.EXPRESSION;
            case AlterTableCmd.SetNotNull _, AlterTableCmd.AddNotNull _ -> Pass.NOT_NULL;
            case AlterTableCmd.AddConstraint(var constraint) ->
                    switch (constraint.contype()) {
                        case PRIMARY, UNIQUE, EXCLUSION -> Pass.KEY;
                        default -> Pass.CONSTRAINT;
                    };
            case AlterTableCmd.AddIdentity _ -> Pass.CONSTRAINT;
            default -> Pass.REST;
        };
    }
}
