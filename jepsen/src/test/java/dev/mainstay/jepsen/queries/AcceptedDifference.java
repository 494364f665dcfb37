package dev.mainstay.jepsen.queries;

/// A reason why two different answers are no finding. [AnswerComparison] has the conditions. Each
/// reason may excuse only a small share of a run, so that it cannot hide a common fault.
enum AcceptedDifference {
    /// PostgreSQL has no answer, as for a FULL JOIN without an equality.
    LIMIT_OF_POSTGRES(15),
    /// PostgreSQL gives Mainstay's rows by another plan.
    FAULT_OF_POSTGRES_PLAN(1),
    /// PostgreSQL 15 and 18 differ in the same way.
    OTHER_VERSION(1),
    /// A statement has two mistakes, and each server reports another.
    OTHER_MISTAKE(1),
    /// PostgreSQL evaluates a failing constant that no row needs.
    UNUSED_CONSTANT(1),
    /// PostgreSQL folds the constants of an index's expression before it checks or matches it.
    FOLDED_EXPRESSION(1),
    /// Whether new keys collide with old keys depends on the order in which rows change.
    ORDER_OF_KEY_CHANGES(1);

    /// A bound statement can run eight times in a row, even in the shortest run.
    private static final int ALWAYS_ALLOWED = 8;

    private final int perThousand;

    AcceptedDifference(int perThousand) {
        this.perThousand = perThousand;
    }

    int limit(int statements) {
        return ALWAYS_ALLOWED + statements * perThousand / 1000;
    }
}
