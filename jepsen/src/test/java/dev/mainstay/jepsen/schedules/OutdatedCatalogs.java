package dev.mainstay.jepsen.schedules;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Follows which sessions keep a snapshot whose catalog another session's DDL has outdated.
/// PostgreSQL shows those sessions the newest catalog, and Mainstay that of their snapshot.
final class OutdatedCatalogs {
    private static final Pattern DDL = Pattern.compile("(create|alter|drop|truncate) ");
    private static final Pattern FIXED_LEVEL = Pattern.compile("begin .*(repeatable|serializable)");

    private final Set<Character> inBlock = new HashSet<>();
    private final Set<Character> withFixedLevel = new HashSet<>();
    private final Set<Character> withSnapshot = new HashSet<>();
    private final Set<Character> withUncommittedDdl = new HashSet<>();
    private final Set<Character> outdated = new HashSet<>();

    void started(ScheduleStep step) {
        char session = step.session();
        if (step.text().startsWith("begin")) {
            if (inBlock.add(session)) {
                outdated.remove(session);
            }
            if (FIXED_LEVEL.matcher(step.text()).lookingAt()) {
                withFixedLevel.add(session);
            }
        } else if (step.endsTransaction()) {
            inBlock.remove(session);
            withFixedLevel.remove(session);
            withSnapshot.remove(session);
        } else if (withFixedLevel.contains(session) && !step.text().startsWith("lock ")) {
            withSnapshot.add(session);
        }
        if (DDL.matcher(step.text()).lookingAt()) {
            withUncommittedDdl.add(session);
        }
    }

    void noteCommits(Map<Character, StepOutcome> outcomes) {
        outcomes.forEach((session, outcome) -> {
            if (!inBlock.contains(session)
                    && !outcome.isWaiting()
                    && withUncommittedDdl.remove(session)
                    && !outcome.isError()
                    && !outcome.status().equals("ROLLBACK")) {
                outdated.addAll(withSnapshot);
            }
        });
    }

    /// Whether this session is in a transaction whose snapshot DDL has outdated.
    boolean isOutdated(char session) {
        return outdated.contains(session) && withSnapshot.contains(session);
    }
}
