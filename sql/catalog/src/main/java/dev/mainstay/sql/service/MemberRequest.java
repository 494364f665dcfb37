package dev.mainstay.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.sql.service.BackendSignals.Signal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A request that one member sends to another through [Cluster#ask], and its bytes on the wire.
///
/// Members of different releases exchange these requests, so the bytes of a request never change. A
/// member answers a request that it does not know with the byte 0, which also encodes "no rows".
public sealed interface MemberRequest {

    /// A request that a member's sessions answer, with rows.
    sealed interface AboutSessions extends MemberRequest {}

    /// Asks for the rows of a report about sessions.
    enum SessionReport implements AboutSessions {
        ACTIVITY("pg_stat_activity"),
        LOCKS("pg_locks"),
        STATEMENTS("pg_stat_statements"),
        SUBSCRIPTIONS("pg_stat_subscription"),
        LOAD_HISTORY("load_history"),
        RUNNING_COMMANDS("ha.progress"),
        ACTIVE_SLOTS("active slots"),
        OPEN_SNAPSHOTS("open snapshots"),
        /// Like [#OPEN_SNAPSHOTS], but also announces that a table's storage will be swapped.
        OPEN_SNAPSHOTS_BEFORE_SWAP("open snapshots before a swap");

        private final String text;

        SessionReport(String text) {
            this.text = text;
        }
    }

    /// Cancels or terminates a session. The answer has a row if the session was found.
    record SignalSession(Signal signal, int processId) implements AboutSessions {}

    /// Terminates the workers of a subscription.
    record StopSubscription(int subscription) implements AboutSessions {}

    /// Announces or withdraws the keys of a bulk load. The answer confirms the request with a row.
    ///
    /// @param storages the storage of the loaded keys, by the storage of their index
    record LoadedKeys(boolean isAdded, Map<Integer, Integer> storages) implements AboutSessions {
        public LoadedKeys {
            storages = Map.copyOf(storages);
        }
    }

    /// Asks for the member's own samples of load.
    ///
    /// @param firstStep the time of the first, in minutes or in steps of two seconds since 2000
    record LoadSamples(boolean isByMinute, int firstStep) implements AboutSessions {}

    /// Asks how often the member has scanned the indexes of a database.
    record IndexScans(int database) implements AboutSessions {}

    /// Asks for a page of the member's rows of a view `ha.statement_*`.
    ///
    /// @param database 0 for all
    /// @param queryId 0 for all
    /// @param after what the page before has ended with; 0 for the first page
    record StatementDetails(Kind kind, int database, long queryId, long after)
            implements AboutSessions {

        public enum Kind {
            TEXTS,
            HISTORY,
            WAITS,
            PLANS;

            /// Returns the name of the view, which is also the verb of the request.
            public String view() {
                return "statement_" + name().toLowerCase(Locale.ROOT);
            }
        }

        public StatementDetails continuedAfter(long last) {
            return new StatementDetails(kind, database, queryId, last);
        }
    }

    /// Asks for the states of the member's background jobs.
    record JobStates() implements MemberRequest {}

    /// Asks how far the member has received and applied the log.
    record LogProgress() implements MemberRequest {}

    /// Asks when the member last heard from the leaders of the latest terms.
    record LeaderSightings() implements MemberRequest {}

    /// Asks the member to compute a range of a parallel scan.
    ///
    /// @param payload the sender's build, followed by the plan and the range
    record ScanRange(byte[] payload) implements MemberRequest {
        private static final byte[] PREFIX = "scan-range/".getBytes(UTF_8);
    }

    default byte[] encode() {
        return switch (this) {
            case SessionReport report -> utf8(report.text);
            case SignalSession(var signal, var id) -> utf8(signal + " " + id);
            case StopSubscription(var oid) -> utf8("stop subscription " + oid);
            case LoadedKeys(var isAdded, var storages) -> {
                var text = new StringBuilder(isAdded ? "add-loaded-keys" : "withdraw-loaded-keys");
                storages.forEach((own, loaded) -> text.append(" " + own + " " + loaded));
                yield utf8(text.toString());
            }
            case LoadSamples(var isByMinute, var step) ->
                    utf8((isByMinute ? "load by minute " : "load ") + step);
            case IndexScans(var database) -> utf8("index scans " + database);
            case StatementDetails(var kind, var database, var queryId, var after) ->
                    utf8(kind.view() + " " + database + " " + queryId + " " + after);
            case JobStates _ -> utf8("jobs");
            case LogProgress _ -> utf8("progress");
            case LeaderSightings _ -> utf8("leaders");
            case ScanRange(var payload) -> {
                int start = ScanRange.PREFIX.length;
                var bytes = Arrays.copyOf(ScanRange.PREFIX, start + payload.length);
                System.arraycopy(payload, 0, bytes, start, payload.length);
                yield bytes;
            }
        };
    }

    /// Returns null if this build does not know the request.
    static @Nullable MemberRequest decode(byte[] bytes) {
        int start = ScanRange.PREFIX.length;
        if (Arrays.mismatch(bytes, ScanRange.PREFIX) == start) {
            return new ScanRange(Arrays.copyOfRange(bytes, start, bytes.length));
        }
        var text = new String(bytes, UTF_8);
        for (var report : SessionReport.values()) {
            if (report.text.equals(text)) {
                return report;
            }
        }
        // The other requests are a verb, followed by numbers.
        var words = text.split(" (?=-?[0-9])", -1);
        try {
            for (var kind : StatementDetails.Kind.values()) {
                if (words.length == 4 && words[0].equals(kind.view())) {
                    return new StatementDetails(
                            kind,
                            Integer.parseInt(words[1]),
                            Long.parseLong(words[2]),
                            Long.parseLong(words[3]));
                }
            }
            return decode(
                    words[0], Arrays.stream(words).skip(1).mapToInt(Integer::parseInt).toArray());
        } catch (NumberFormatException _) {
            return null;
        }
    }

    private static @Nullable MemberRequest decode(String verb, int[] numbers) {
        return switch (verb) {
            case "jobs" -> numbers.length == 0 ? new JobStates() : null;
            case "progress" -> numbers.length == 0 ? new LogProgress() : null;
            case "leaders" -> numbers.length == 0 ? new LeaderSightings() : null;
            case "CANCEL", "TERMINATE" ->
                    numbers.length == 1
                            ? new SignalSession(Signal.valueOf(verb), numbers[0])
                            : null;
            case "load", "load by minute" ->
                    numbers.length == 1 ? new LoadSamples(!verb.equals("load"), numbers[0]) : null;
            case "index scans" -> numbers.length == 1 ? new IndexScans(numbers[0]) : null;
            case "stop subscription" ->
                    numbers.length == 1 ? new StopSubscription(numbers[0]) : null;
            case "add-loaded-keys", "withdraw-loaded-keys" -> {
                var storages = new HashMap<Integer, Integer>();
                for (int i = 0; i + 1 < numbers.length; i += 2) {
                    storages.put(numbers[i], numbers[i + 1]);
                }
                yield new LoadedKeys(verb.startsWith("add"), storages);
            }
            default -> null;
        };
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }
}
