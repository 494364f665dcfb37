package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.table.write.EventQueue.Action;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds the checks of deferrable keys and exclusion constraints for the row that is being written,
/// until they have their turn among the row's foreign key checks and AFTER triggers. Belongs to one
/// statement's thread.
public final class KeyRechecks {

    private final ForeignKeyChecks queue;
    private final List<Runnable> primary = new ArrayList<>(0);
    private final List<Runnable> others = new ArrayList<>(0);

    public KeyRechecks(ForeignKeyChecks queue) {
        this.queue = queue;
    }

    /// Takes the arguments of [ForeignKeyChecks#queueCheck].
    void add(Constraint constraint, int table, Action check, @Nullable Object[] key) {
        var checks = constraint.kind() == ConstraintKind.PRIMARY_KEY ? primary : others;
        checks.add(() -> queue.queueCheck(constraint, table, check, key));
    }

    void queuePrimary() {
        drain(primary);
    }

    void queueOthers() {
        drain(others);
    }

    private static void drain(List<Runnable> checks) {
        while (!checks.isEmpty()) {
            checks.removeFirst().run();
        }
    }
}
