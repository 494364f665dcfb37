package dev.mainstay.sql.plan.effect;

import java.util.List;

/// Something that a statement may do, with the shortcuts that it rules out.
public enum Effect {
    /// Reads a relation, or whatever else is not known to be only the node's status.
    READ(Shortcut.DIAGNOSIS),

    /// Reads the status of the node or the cluster.
    STATUS,

    /// Looks up the name of an object, or the current LSN.
    LOOKUP,

    /// May read rows that the plan does not show, through a trigger, a domain or a function.
    HIDDEN_READ(Shortcut.DIAGNOSIS, Shortcut.DEFERRED_PROOF),
    SUBQUERY(Shortcut.DEFERRED_PROOF),
    ROW_LOCK(Shortcut.DIAGNOSIS, Shortcut.EARLY_DRAWS),

    /// May wait, change something, or see later commits than the statement's snapshot.
    VOLATILE(Shortcut.READ_AHEAD, Shortcut.EARLY_DRAWS),

    /// Must happen once and in its turn, like a user's code, or `random` after `setseed`.
    ORDERED(Shortcut.READ_AHEAD),

    /// May pass a value on by other means than its result, such as a notice or a lookup.
    LEAK(Shortcut.SPECULATION),

    /// Draws from a sequence, for an identity column or by [#NEXTVAL].
    DRAW(Shortcut.DIAGNOSIS),
    NEXTVAL,

    /// May look at a sequence between two rows.
    SEES_DRAWS;

    /// The ways to save a wait; `txn/DESIGN.md` and `txn/lock/DESIGN.md` explain them.
    public enum Shortcut {
        DIAGNOSIS,
        DEFERRED_PROOF,
        SPECULATION,
        READ_AHEAD,
        EARLY_DRAWS
    }

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    final List<Shortcut> ruledOut;

    Effect(Shortcut... ruledOut) {
        this.ruledOut = List.of(ruledOut);
    }
}
