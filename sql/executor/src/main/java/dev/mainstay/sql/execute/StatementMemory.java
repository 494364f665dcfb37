package dev.mainstay.sql.execute;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.GrowthCheck;
import dev.mainstay.statemachine.tuning.Thresholds;

/// The heap budget of one statement. A step that sorts or hashes keeps [#work] bytes and spills the
/// rest to files. State that cannot spill is reserved here, up to a ceiling for the whole
/// statement.
public final class StatementMemory {

    public static final long USUAL_CEILING = Runtime.getRuntime().maxMemory() / 8;

    private static final long KILOBYTE = 1024;

    private final long work;
    private final long ceiling;
    private final GrowthCheck reserved = new GrowthCheck();

    /// @param work in bytes, as `work_mem`
    /// @param ceiling in bytes, for the whole statement
    public StatementMemory(long work, long ceiling) {
        this.work = Thresholds.of(work, Math.min(work, 300));
        this.ceiling = ceiling;
    }

    /// Creates the budget from `work_mem` as SHOW prints it. The ceiling is an eighth of the heap.
    public static StatementMemory of(String workMem) {
        return new StatementMemory(bytes(workMem), USUAL_CEILING);
    }

    public long work() {
        return work;
    }

    /// Returns what a hash table may hold. PostgreSQL allows twice `work_mem`, and rows are about
    /// twice as large here. So a table that fits there fits here, as long as that takes a small
    /// part of the heap.
    public long hashWork() {
        return Math.max(2 * work, Math.min(4 * work, ceiling / 4));
    }

    public void reserve(long bytes) {
        if (reserved.bytes() + bytes > ceiling) {
            throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                    .withDetail(
                            "The statement needs more than the "
                                    + ceiling / KILOBYTE
                                    + " kB that one statement may take.");
        }
        reserved.add(bytes);
    }

    public void release(long bytes) {
        reserved.remove(bytes);
    }

    private static long bytes(String setting) {
        int digits = 0;
        while (digits < setting.length() && Character.isDigit(setting.charAt(digits))) {
            digits++;
        }
        long number = Long.parseLong(setting.substring(0, digits));
        return switch (setting.substring(digits).strip()) {
            case "B" -> number;
            case "MB" -> number * KILOBYTE * KILOBYTE;
            case "GB" -> number * KILOBYTE * KILOBYTE * KILOBYTE;
            case "TB" -> number * KILOBYTE * KILOBYTE * KILOBYTE * KILOBYTE;
            default -> number * KILOBYTE;
        };
    }

    /// Returns a budget for one of `count` threads that work for this statement.
    public StatementMemory share(int count) {
        return new StatementMemory(work, ceiling / count);
    }
}
