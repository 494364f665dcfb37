package dev.mainstay.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Remembers when this node last heard from the leaders of the latest terms, so that a new leader
/// can tell when the outage began. Thread-safe; times are in microseconds.
///
/// No member knows that alone: it may have been down or cut off before the leader failed. But every
/// majority has a member that followed the old leader to its end, so the new leader takes the
/// latest [Sighting] of a majority. The members' wall clocks play no part: a sighting is sent as an
/// age, and survives a restart as a time of the cluster's clock.
public final class LeaderHistory {

    /// Terms whose leaders never served must not push out the last one that did.
    private static final int TERMS_MAX = 16;

    /// A line of the encoded form: the term, `age` or `at` with a time, and the leader.
    private static final Pattern LINE =
            Pattern.compile("^(\\d{1,18}) (age|at) (-?\\d{1,18}) (\\S+)\n", Pattern.MULTILINE);

    /// The last sign of life of one term's leader.
    ///
    /// @param heard by this node's monotonic clock
    /// @param isRestored whether the witness has restarted since
    record Sighting(String leader, long heard, boolean isRestored) {

        /// Combines what two members know; `other` may be null for one that knows nothing.
        Sighting latest(@Nullable Sighting other) {
            return other == null
                    ? this
                    : new Sighting(
                            leader, Math.max(heard, other.heard), isRestored && other.isRestored);
        }
    }

    private static final class Term {
        final String leader;

        /// The sighting's time: by the cluster's clock if `isRestored`, else by the monotonic one.
        long heard;

        boolean isRestored;

        /// The first and the last message since the last long silence; null before any.
        @Nullable Long runBegin;

        long runEnd;

        /// When this node found the leader gone; null if it has not.
        @Nullable Long missed;

        Term(String leader, long heard, boolean isRestored) {
            this.leader = leader;
            this.heard = heard;
            this.isRestored = isRestored;
        }
    }

    private final TreeMap<Long, Term> terms = new TreeMap<>();
    private final long silenceMicros;
    private final LongSupplier monotonic;
    private final LongSupplier clusterTime;

    /// Counts the changes, for [LeaderHistoryFile].
    private long version;

    public LeaderHistory(Duration electionTimeout, LongSupplier clusterTime) {
        this(electionTimeout, () -> System.nanoTime() / 1_000, clusterTime);
    }

    LeaderHistory(Duration electionTimeout, LongSupplier monotonic, LongSupplier clusterTime) {
        this.silenceMicros = electionTimeout.toNanos() / 1_000;
        this.monotonic = monotonic;
        this.clusterTime = clusterTime;
    }

    long now() {
        return monotonic.getAsLong();
    }

    /// Notes that a leader was alive some time ago.
    ///
    /// After a long silence, the leader counts as alive only once it has been heard for as long
    /// again. A node that was frozen or cut off first reads old messages of a leader that is gone.
    synchronized void noteLeader(String name, long number, long silentMicros) {
        long heard = now() - silentMicros;
        if (!terms.containsKey(number)) {
            noteElection();
            add(number, new Term(name, heard, false));
        }
        var term = terms.get(number);
        if (term == null) {
            return;
        }
        if (term.runBegin == null || heard - term.runEnd > silenceMicros) {
            term.runBegin = heard;
            term.runEnd = heard;
        }
        term.runEnd = Math.max(term.runEnd, heard);
        // A new process has no old messages to read.
        boolean isUnbroken = term.isRestored || term.heard >= term.runBegin;
        if (isUnbroken || term.runEnd - term.runBegin >= silenceMicros) {
            version += term.isRestored || term.heard != term.runEnd ? 1 : 0;
            term.heard = term.runEnd;
            term.isRestored = false;
            term.missed = null;
        }
    }

    private void add(long number, Term term) {
        version++;
        terms.put(number, term);
        if (terms.size() > TERMS_MAX) {
            terms.pollFirstEntry();
        }
    }

    /// Notes that the leader is gone, because this node is a candidate or a new term has begun.
    synchronized void noteElection() {
        for (var term : terms.values()) {
            if (term.missed == null) {
                term.missed = now();
            }
        }
    }

    /// Forgets everything, because the terms to come are those of another cluster.
    synchronized void clear() {
        version += terms.size();
        terms.clear();
    }

    synchronized long version() {
        return version;
    }

    /// Returns when this node found a term's leader gone, or null.
    synchronized @Nullable Long missed(long number) {
        var term = terms.get(number);
        return term == null ? null : term.missed;
    }

    /// Returns this node's sighting of a term's leader, or null if it has none.
    ///
    /// @param hasHandedOver whether that leader is known to have lived until the election, so that
    ///   none of its messages was old
    synchronized @Nullable Sighting sighting(long number, boolean hasHandedOver) {
        var term = terms.get(number);
        if (term == null) {
            return null;
        }
        return hasHandedOver && term.runBegin != null
                ? new Sighting(term.leader, term.runEnd, false)
                : new Sighting(
                        term.leader,
                        term.isRestored ? toMonotonic(term.heard) : term.heard,
                        term.isRestored);
    }

    private long toMonotonic(long clusterMicros) {
        return now() - (clusterTime.getAsLong() - clusterMicros);
    }

    /// Encodes the sightings for another member.
    public byte[] report() {
        return encode(false);
    }

    /// Encodes the sightings for [#restore].
    byte[] save() {
        return encode(true);
    }

    private synchronized byte[] encode(boolean isForRestart) {
        // An empty report would look like no answer.
        var text = new StringBuilder("\n");
        terms.forEach((number, term) -> {
            long age = now() - term.heard;
            var time =
                    term.isRestored
                            ? "at " + term.heard
                            : isForRestart ? "at " + (clusterTime.getAsLong() - age) : "age " + age;
            text.append(number + " " + time + " " + term.leader + "\n");
        });
        return text.toString().getBytes(UTF_8);
    }

    /// Takes over what an earlier process has saved, without the lines that are damaged.
    synchronized void restore(byte[] saved) {
        for (var line = LINE.matcher(new String(saved, UTF_8)); line.find(); ) {
            if (line.group(2).equals("at")) {
                var term = new Term(line.group(4), Long.parseLong(line.group(3)), true);
                add(Long.parseLong(line.group(1)), term);
            }
        }
    }

    /// Returns the sighting of a term in another member's [#report], or null if it has none.
    ///
    /// @param asked the monotonic time of the request, so that a slow answer shortens no outage
    @Nullable Sighting sightingIn(byte[] report, long number, long asked) {
        for (var line = LINE.matcher(new String(report, UTF_8)); line.find(); ) {
            if (Long.parseLong(line.group(1)) == number) {
                long time = Long.parseLong(line.group(3));
                boolean isRestored = line.group(2).equals("at");
                return new Sighting(
                        line.group(4), isRestored ? toMonotonic(time) : asked - time, isRestored);
            }
        }
        return null;
    }
}
