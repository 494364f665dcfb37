package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Asks PostgreSQL for the locks and caches that explain a difference between two outcomes. The
/// schedule cannot go on afterwards.
///
/// @param steps the latest step of each session
/// @param expected PostgreSQL's outcomes
/// @param actual Mainstay's outcomes
record PostgresEvidence(
        ScheduleSessions reference,
        Map<Character, ScheduleStep> steps,
        Map<Character, StepOutcome> expected,
        Map<Character, StepOutcome> actual) {

    private static final Pattern REINDEX = Pattern.compile("reindex index (\\w+)");

    /// @param differing the sessions whose outcomes differ
    Optional<Accepted> explain(Set<Character> differing) throws IOException {
        for (char session : differing) {
            if (isReindexBesideReindex(session, differing.size())) {
                return Optional.of(Accepted.REINDEX_BESIDE_REINDEX);
            }
        }
        for (char session : differing) {
            if (!of(actual, session).isError()
                    && reference.isDeadlockOnIndex(session, of(expected, session))) {
                return Optional.of(Accepted.REINDEX_BESIDE_READERS);
            }
            if (text(session).matches("lock .* nowait|select pg_try_advisory_.*")
                    && of(actual, session).isRefusedLock()
                    && !of(expected, session).isStopped()
                    && reference.mayHavePassedWaiters(session)) {
                return Optional.of(Accepted.NO_WAIT_AS_IN_15);
            }
            if (text(session).startsWith("insert into part_1 ")
                    && reference.isStoppedAtPartitionedTable(session, of(expected, session))) {
                return Optional.of(Accepted.PARENT_NOT_LOCKED);
            }
            if (differing.size() == 1 && hasUsedStaleCache(session)) {
                return Optional.of(Accepted.STALE_CATALOG_CACHE);
            }
        }
        return differing.stream().allMatch(reference::isWaiting)
                ? explainWaits(differing)
                : Optional.empty();
    }

    /// Returns whether only Mainstay has stopped a REINDEX, while another transaction has rebuilt
    /// another index of the table. A deadlock also changes the outcomes of the other sessions.
    private boolean isReindexBesideReindex(char session, int differing) throws IOException {
        var reindex = REINDEX.matcher(text(session));
        var other = of(actual, session);
        return reindex.matches()
                && !of(expected, session).isStopped()
                && (other.isWaiting() ? differing == 1 : other.isError("40P01"))
                && reference.isOtherIndexLocked(session, reindex.group(1));
    }

    /// Returns whether a query has found a function, a type or a schema that Mainstay misses, and
    /// that PostgreSQL misses too when it looks again. Nothing locks these objects.
    private boolean hasUsedStaleCache(char session) throws IOException {
        var other = of(actual, session);
        return of(expected, session).isQueryResult()
                && other.isMissingObject()
                && reference.repeatWithFreshCatalogs(of(steps, session)).agreesWith(other);
    }

    private Optional<Accepted> explainWaits(Set<Character> waiting) throws IOException {
        for (char session : waiting) {
            var text = text(session);
            if (of(actual, session).isError("40P01")) {
                return reference.rollBackIdleSessions().values().stream()
                                .anyMatch(outcome -> outcome.isError("40P01"))
                        ? Optional.of(Accepted.EARLIER_DEADLOCK)
                        : Optional.empty();
            }
            if (text.matches("(reindex|select) .*") && reference.waitsForIndex(session)) {
                return Optional.of(Accepted.REINDEX_BESIDE_READERS);
            }
            if (text.matches(".*for key share (nowait|skip locked).*")
                    && !text.matches(".*(update|delete) .*")
                    && reference.waitsForTransaction(session)) {
                return Optional.of(Accepted.KEY_SHARE_DOES_NOT_WAIT);
            }
            if (text.startsWith("update child set v = v + 1 ")
                    && !of(actual, session).isError()
                    && reference.waitsForParent(session)) {
                return Optional.of(Accepted.UNCHANGED_KEY_NOT_CHECKED);
            }
        }
        return Optional.empty();
    }

    private String text(char session) {
        return of(steps, session).text();
    }

    private static <T> T of(Map<Character, T> bySession, char session) {
        return Objects.requireNonNull(bySession.get(session));
    }
}
