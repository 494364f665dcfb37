package dev.mainstay.jepsen.schedules;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Recognizes the documented differences between writers and DDL on the other table of a foreign
/// key. Mainstay locks that table before it writes, and PostgreSQL when it checks the key.
final class ForeignKeyLocks {
    /// PostgreSQL checks these at the commit, or not at all if they find no row.
    private static final Pattern EARLY_LOCKER =
            Pattern.compile("insert into late |delete from parent ");

    private static final Pattern EXCLUSIVE_DDL =
            Pattern.compile("(alter table|drop table|truncate) (parent|child|follower)\\b");
    private static final Pattern EXCLUSIVE_DDL_WITH_W =
            Pattern.compile(EXCLUSIVE_DDL.pattern().replace("parent", "w|parent"));
    private static final Pattern KEY_UPDATE =
            Pattern.compile("update (parent set id|child set p|follower set p) ");

    private final List<ScheduleStep> sent = new ArrayList<>();

    private Pattern ddl = EXCLUSIVE_DDL;

    void started(ScheduleStep step) {
        if (step.text().matches("alter table w .* references parent.*")) {
            ddl = EXCLUSIVE_DDL_WITH_W;
        }
        sent.add(step);
    }

    /// Whether the early lock accounts for an outcome that only Mainstay gives.
    boolean explains(ScheduleStep step, StepOutcome outcome) {
        if (outcome.isError("40001")) {
            return outcome.message().contains("change of table") && meet(step, KEY_UPDATE, ddl);
        }
        return (outcome.isWaiting() || outcome.isError("40P01"))
                && (meet(step, EARLY_LOCKER, ddl) || meet(step, ddl, EARLY_LOCKER));
    }

    private boolean meet(ScheduleStep step, Pattern own, Pattern ofOtherSession) {
        return own.matcher(step.text()).lookingAt()
                && sent.stream()
                        .filter(other -> other.session() != step.session())
                        .anyMatch(other -> ofOtherSession.matcher(other.text()).lookingAt());
    }
}
