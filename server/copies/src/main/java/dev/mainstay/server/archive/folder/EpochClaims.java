package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The claims of one database in an archive, as a cluster with the history `own` sees them.
///
/// Each [EpochClaim] is made by a conditional create, and is never changed or pruned. So a number
/// has one holder, and the highest claim says who may write.
public record EpochClaims(ArchiveFiles files, long cluster, Epochs own) {

    /// How long to wait for a [#call].
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String FOLDER = "epochs";

    /// Which successors of a cluster's own epoch keep the cluster from claiming the next.
    public enum YieldTo {
        /// Also a promotion that release 0.4 has made without a claim, unless it was a drill.
        ANY_SUCCESSOR,
        CLAIMS,
        NOBODY
    }

    /// Another cluster has taken the database over.
    public static final class TakenException extends IOException {
        private static final long serialVersionUID = 1;

        private final String advice;

        TakenException(String message, String advice) {
            super(message);
            this.advice = advice;
        }

        /// Returns the message, and how the refused cluster goes on under its successor.
        public String withAdvice() {
            return getMessage() + ". " + advice;
        }
    }

    /// One use of the claims.
    public interface Work<T> {
        T run(EpochClaims claims) throws IOException;
    }

    /// Starts work on a thread of its own, because the archive may have been lost with its site.
    public static <T> BoundedCall<T> call(
            String url, ArchiveAccess access, long cluster, Epochs own, Work<T> work) {
        return BoundedCall.start(
                url,
                () -> {
                    // A promotion and a node's start wait for this while clients retry their
                    // logins.
                    ThreadPriority.tryRaise();
                    try (var files = ArchiveFiles.open(url, access)) {
                        return work.run(new EpochClaims(files, cluster, own));
                    }
                });
    }

    private TakenException takenBy(EpochClaim claim) {
        return new TakenException(claim.describe(), claim.adviceFor(cluster));
    }

    private String prefix() {
        return HexFormat.of().toHexDigits(own.databaseId(cluster)) + "-";
    }

    private String name(long number) {
        return String.format(Locale.ROOT, "%s/%s%010d", FOLDER, prefix(), number);
    }

    private List<Long> numbers() throws IOException {
        var prefix = prefix();
        return files.list(FOLDER, prefix).keySet().stream()
                .filter(name -> name.matches(prefix + "[0-9]{10}"))
                .map(name -> Long.valueOf(name.substring(prefix.length())))
                .toList();
    }

    private EpochClaim read(long number) throws IOException {
        return EpochClaim.parse(number, files.readText(name(number)));
    }

    public Optional<EpochClaim> highest() throws IOException {
        var numbers = numbers();
        return numbers.isEmpty() ? Optional.empty() : Optional.of(read(numbers.getLast()));
    }

    /// Returns the claim under which the cluster may not write.
    public Optional<EpochClaim> successor() throws IOException {
        return highest().filter(claim -> claim.supersedes(own));
    }

    public void requireNoSuccessor() throws IOException {
        var successor = successor();
        if (successor.isPresent()) {
            throw takenBy(successor.get());
        }
    }

    /// Returns the archive's timelines. Throws if there are none, as in a directory that is not
    /// mounted.
    public List<ArchiveFolder> requireTimelines() throws IOException {
        var timelines = ArchiveFolder.all(files);
        if (timelines.isEmpty()) {
            throw new IOException(files.url() + " has no timeline");
        }
        return timelines;
    }

    /// Claims an epoch above all that the archive knows of. A holder that repeats an attempt gets
    /// its earlier claim.
    ///
    /// @param wanted has the lowest number and rank that will do
    /// @throws TakenException if there is a successor to yield to, or if a rival is faster
    public EpochClaim claimNext(EpochClaim wanted, YieldTo yieldTo) throws IOException {
        return create(findNext(wanted, yieldTo));
    }

    /// Returns the claim that [#claimNext] would store, and writes nothing.
    public EpochClaim findNext(EpochClaim wanted, YieldTo yieldTo) throws IOException {
        assert wanted.number() > own.number() && wanted.holder() != 0 : wanted + " after " + own;
        long number = wanted.number();
        long rank = wanted.rank();
        EpochClaim highest = null;
        for (long claimed : numbers()) {
            highest = read(claimed);
            number = Math.max(number, claimed + 1);
            // Nodes that compare ranks must come to the archive's order, whatever their clocks say.
            if (highest.cause().createsCluster() == wanted.cause().createsCluster()) {
                rank = Math.max(rank, highest.rank() + 1);
            }
        }
        if (highest != null
                && highest.holder() == wanted.holder()
                && highest.number() >= wanted.number()) {
            return highest;
        }
        if (highest != null && highest.supersedes(own) && yieldTo != YieldTo.NOBODY) {
            throw takenBy(highest);
        }
        return wanted.with(skipTimelines(number, yieldTo), rank);
    }

    /// Returns the first number from `lowest` on that is above the epochs of the database's
    /// timelines.
    private long skipTimelines(long lowest, YieldTo yieldTo) throws IOException {
        long number = lowest;
        var earlier = new ArrayList<ArchiveFolder>();
        var later = new LinkedHashMap<ArchiveFolder, TimelineEpoch>();
        for (var timeline : requireTimelines()) {
            var epoch = ReleasedTimelines.epoch(timeline);
            if (epoch != null && epoch.database() == own.databaseId(cluster)) {
                number = Math.max(number, epoch.number() + 1);
                if (epoch.number() < lowest) {
                    earlier.add(timeline);
                } else {
                    later.put(timeline, epoch);
                }
            }
        }
        for (var rival : later.entrySet()) {
            if (yieldTo == YieldTo.ANY_SUCCESSOR
                    && (rival.getValue().isClaimed()
                            || !ReleasedTimelines.wasDrill(rival.getKey(), earlier))) {
                var name = rival.getKey().name();
                throw new TakenException(
                        "the archive's timeline %s has gone on in epoch %d"
                                .formatted(name, rival.getValue().number()),
                        "To become its standby: mainstay site follow %s#%s"
                                .formatted(files.url(), name));
            }
        }
        return number;
    }

    /// Returns a sentence for each cluster of the archive that may still run, and that this
    /// database's claims do not stop.
    public List<String> describeUnfenced() throws IOException {
        var tree = TimelineTree.read(files);
        var sentences = new ArrayList<String>();
        for (var timeline :
                tree.current(
                        tree.written().stream().filter(one -> !one.folder().isTrial()).toList())) {
            var reason = whyUnfenced(timeline);
            if (!reason.isEmpty()) {
                sentences.add(
                        "The cluster of the timeline %s is not fenced, because it %s. If it is the old cluster, keep it stopped."
                                .formatted(timeline.name(), reason));
            }
        }
        return sentences;
    }

    private String whyUnfenced(ArchivedTimeline timeline) {
        var epoch = timeline.history().epoch();
        if (epoch == null) {
            return "last ran release 0.4 or older";
        }
        if (epoch.database() != own.databaseId(cluster)) {
            return "is a database of its own";
        }
        return timeline.describeLeaving().isEmpty() ? "" : "has left this archive";
    }

    /// Stores a claim, and throws a [TakenException] if its number has another holder.
    public EpochClaim create(EpochClaim claim) throws IOException {
        files.createText(name(claim.number()), claim.text());
        var stored = read(claim.number());
        if (stored.holder() != claim.holder()) {
            throw takenBy(stored);
        }
        return stored;
    }
}
