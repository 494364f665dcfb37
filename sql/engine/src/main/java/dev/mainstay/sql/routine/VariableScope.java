package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.analyze.VariableResolver.Variable;
import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The variables and labels in scope: those of one block or loop, and of the enclosing ones.
final class VariableScope {

    private final @Nullable VariableScope outer;
    private final @Nullable String label;
    private final boolean isLoop;
    private final Map<String, VariableSlot> slots = new HashMap<>();
    private @Nullable VariableConflict conflict;
    private boolean isStoredSql;
    private VariableCollations collations;

    /// @param label the block's label, which can qualify its variables
    VariableScope(@Nullable VariableScope outer, @Nullable String label) {
        this(outer, label, false);
    }

    private VariableScope(@Nullable VariableScope outer, @Nullable String label, boolean isLoop) {
        this.outer = outer;
        this.label = label;
        this.isLoop = isLoop;
        collations = outer == null ? new VariableCollations() : outer.collations;
    }

    VariableCollations collations() {
        return collations;
    }

    /// Returns the scope of a loop's body.
    static VariableScope ofLoop(VariableScope outer, @Nullable String label) {
        return new VariableScope(outer, label, true);
    }

    boolean isInLoop() {
        return isLoop || (outer != null && outer.isInLoop());
    }

    /// Returns a copy that does not see later declarations of this block.
    VariableScope copy() {
        var copy = new VariableScope(outer, label, isLoop);
        copy.slots.putAll(slots);
        copy.conflict = conflict;
        copy.collations = collations;
        return copy;
    }

    /// Sets `#variable_conflict`. Call it on the outermost scope.
    void setConflict(@Nullable VariableConflict conflict) {
        this.conflict = conflict;
    }

    /// Takes the default, unless the conflict is set. Call it on the outermost scope.
    void inheritConflict(Supplier<VariableConflict> byDefault) {
        if (conflict == null) {
            conflict = byDefault.get();
        }
    }

    VariableConflict conflict() {
        return outer == null
                ? Objects.requireNonNullElse(conflict, VariableConflict.ERROR)
                : outer.conflict();
    }

    /// Marks the only scope of a SQL-standard body.
    void markStoredSql() {
        isStoredSql = true;
    }

    boolean isStoredSql() {
        return isStoredSql;
    }

    void add(String name, VariableSlot slot) {
        slots.put(name, slot);
    }

    /// Returns a scope with only the trigger's transition tables, whose numbers are raised by
    /// `offset`; or null if there are none.
    @Nullable VariableScope transitionTables(int offset) {
        if (outer != null) {
            return outer.transitionTables(offset);
        }
        var tables = new VariableScope(null, null);
        slots.forEach((name, slot) -> {
            if (name.startsWith(VariableResolver.TABLE)) {
                tables.add(name, new VariableSlot(offset + slot.number(), name, slot.type()));
            }
        });
        return tables.slots.isEmpty() ? null : tables;
    }

    boolean has(String name) {
        return slots.containsKey(name);
    }

    @Nullable VariableSlot slot(String name) {
        for (VariableScope at = this; at != null; at = at.outer) {
            var found = at.slots.get(name);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// The variable that a dotted name refers to, and how many parts of the name identify it.
    record Found(VariableSlot slot, int length) {

        Variable variable() {
            return new Variable(slot.number(), slot.type(), slot.typmod(), length);
        }
    }

    @Nullable Found find(List<String> names) {
        for (VariableScope at = this; at != null; at = at.outer) {
            var found = at.slots.get(names.getFirst());
            if (found != null) {
                return new Found(found, 1);
            }
            if (names.size() > 1 && names.getFirst().equals(at.label)) {
                var labelled = at.slots.get(names.get(1));
                if (labelled != null) {
                    return new Found(labelled, 2);
                }
            }
        }
        return null;
    }

    /// Returns true if the label belongs to a loop.
    boolean isLoop(String wanted) {
        VariableScope at = this;
        while (at != null && !wanted.equals(at.label)) {
            at = at.outer;
        }
        return at != null && at.isLoop;
    }

    boolean hasLabel(String wanted) {
        for (VariableScope at = this; at != null; at = at.outer) {
            if (wanted.equals(at.label)) {
                return true;
            }
        }
        return false;
    }
}
