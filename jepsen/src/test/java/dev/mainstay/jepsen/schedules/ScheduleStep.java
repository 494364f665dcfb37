package dev.mainstay.jepsen.schedules;

/// One statement of one session, or a planned switchover.
///
/// @param session `A`, `B` or `C`
/// @param hasFreeLockOrder whether the statement takes several locks in an order that the server
///   may choose
record ScheduleStep(char session, String text, boolean hasFreeLockOrder) {
    static final ScheduleStep SWITCHOVER = new ScheduleStep('*', "switchover", false);

    /// @param statement with a leading `~` if its lock order is free
    static ScheduleStep of(char session, String statement) {
        var isFree = statement.startsWith("~");
        return new ScheduleStep(session, statement.substring(isFree ? 1 : 0), isFree);
    }

    boolean beginsSerializable() {
        return text.equals("begin isolation level serializable");
    }

    boolean endsTransaction() {
        return text.equals("commit") || text.equals("rollback");
    }

    @Override
    public String toString() {
        return session + " " + (hasFreeLockOrder ? "~" : "") + text;
    }
}
