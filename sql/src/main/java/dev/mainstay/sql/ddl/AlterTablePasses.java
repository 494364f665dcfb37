package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.AlterTableCmd;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The actions of one ALTER TABLE, in the order in which they can be done: what goes, goes first;
/// constraints come when all columns are there.
final class AlterTablePasses {

    private enum Pass {
        DROP,
        TYPE,
        COLUMN,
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

    /// An action may add others for its own pass or later ones.
    void forEach(Consumer<AlterTableCmd> worker) {
        for (var pass : Pass.values()) {
            // Its list may come into being and grow meanwhile.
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
            case AlterTableCmd.SetNotNull _ -> Pass.NOT_NULL;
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
