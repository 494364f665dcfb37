package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.error.SqlException;

/// The actions of ALTER TABLE about features that do not exist here. An action that asks for the
/// current state does nothing; the others are refused.
final class InapplicableActions {

    void apply(AlterTableCmd action) {
        switch (action) {
            case AlterTableCmd.SetTableSpace _, AlterTableCmd.SetAccessMethod _ -> {}
            case AlterTableCmd.OfType _ -> throw SqlException.unsupported("ALTER TABLE … OF");

            case AlterTableCmd.GenericOptions _ -> throw SqlException.unsupported("OPTIONS");
            default -> throw new IllegalArgumentException(action.toString());
        }
    }
}
