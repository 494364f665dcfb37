package dev.mainstay.server.cluster;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.service.Cluster.MemberDigest;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.support.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that all members hold the same data, like etcd's corruption check.
///
/// Each member keeps the digests of its recent states. A check writes a log index to a replicated
/// setting, and each member responds with its digest at that index in a setting of its own. So
/// every member can compare them; the majority's digest counts as correct.
public final class DigestCheck implements Feed.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(DigestCheck.class);
    private static final String QUESTION = "digest";
    private static final String ANSWER = "digest.";
    private static final String UNKNOWN = "unknown";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int KEPT = 1 << 14;

    private final Gateway gateway;
    private final Runnable onDivergence;

    /// A ring buffer of recent states, by log index modulo its size. Guarded by `lock`.
    private final long[] indexes = new long[KEPT];

    private final long[] digests = new long[KEPT];
    private final Object lock = new Object();
    private long newest;

    /// The store whose digests are being recorded, and the highest index of any store before it.
    private @Nullable Store recorded;

    private long replacedUpTo;

    // The upkeep thread only.
    private long answered;
    private long askedNanos = System.nanoTime();
    private long askedRevision;
    private boolean hasDiffered;

    /// The log index up to which this member's state is already known to have diverged. Earlier
    /// checks are ignored, because the log may be replayed with them in it.
    private long knownUpTo;

    /// @param onDivergence runs when this member is found to differ from the majority
    public DigestCheck(Gateway gateway, Runnable onDivergence) {
        this.gateway = gateway;
        this.onDivergence = onDivergence;
        gateway.feed().subscribe(this);
    }

    @Override
    public void published(long newestRevision) {
        var store = gateway.store();
        var digest = store.digest();
        if (digest.index() < 0) {
            return; // a new member, before its first entry
        }
        synchronized (lock) {
            noteStore(store);
            int slot = (int) (digest.index() % KEPT);
            indexes[slot] = digest.index();
            digests[slot] = digest.state();
            newest = digest.index();
        }
    }

    /// The caller holds `lock`.
    private void noteStore(Store store) {
        if (!store.equals(recorded)) {
            recorded = store;
            replacedUpTo = Math.max(replacedUpTo, newest);
        }
    }

    /// Returns whether this member's digest at an index may be that of a state which a checkpoint
    /// has replaced since. Such a digest says nothing about the present state.
    private boolean isOfReplacedState(long index) {
        synchronized (lock) {
            noteStore(gateway.store());
            return index <= replacedUpTo;
        }
    }

    private String at(long index) {
        synchronized (lock) {
            int slot = (int) (index % KEPT);
            return indexes[slot] == index ? HexFormat.of().toHexDigits(digests[slot]) : UNKNOWN;
        }
    }

    /// Responds to the current check and compares the digests. On the leader, also starts a check
    /// every minute in which something was written. Called periodically by one thread, which may
    /// block on the disk.
    public void runUpkeep() {
        long checkIndex = checkIndex();
        if (checkIndex != answered) {
            answered = checkIndex;
            put(name(gateway.status().self()), checkIndex + " " + at(checkIndex));
        }
        if (gateway.status().isLeader() && System.nanoTime() - askedNanos > EVERY_NANOS) {
            askedNanos = System.nanoTime();
            long revision = gateway.store().position().revision();
            if (revision != askedRevision) {
                askedRevision = revision;
                put(QUESTION, String.valueOf(newest()));
            }
        }
        var own = checkIndex <= knownUpTo ? null : agreesWithMajority(checkIndex);
        if (Boolean.TRUE.equals(own)) {
            gateway.setDiverged(false);
            hasDiffered = false;
        } else if (Boolean.FALSE.equals(own) && !isOfReplacedState(checkIndex)) {
            gateway.setDiverged(true);
            hasDiffered = true;
            knownUpTo = newest();
            LOG.error(
                    "what this member held at log index {} is not what the others held",
                    checkIndex);
            onDivergence.run();
        }
        if (hasDiffered && System.nanoTime() - askedNanos > AGAIN_NANOS) {
            askedNanos = System.nanoTime();
            put(QUESTION, String.valueOf(newest()));
        }
    }

    /// Returns whether this member agrees with the majority; null if that is not known.
    private @Nullable Boolean agreesWithMajority(long checkIndex) {
        var self = gateway.status().self().name();
        return compare(checkIndex).stream()
                .filter(replica -> replica.member().equals(self))
                .findFirst()
                .map(MemberDigest::isSame)
                .orElse(null);
    }

    private long newest() {
        synchronized (lock) {
            return newest;
        }
    }

    private long checkIndex() {
        var asked = read(QUESTION);
        return asked == null ? 0 : Long.parseLong(asked);
    }

    private static String name(MemberId member) {
        return ANSWER + HexFormat.of().toHexDigits(member.number());
    }

    /// Returns each member's result so far for the check at a log index.
    private List<MemberDigest> compare(long checkIndex) {
        var answers = new HashMap<Member, String>();
        var counts = new HashMap<String, Integer>();
        var members = gateway.membership().members();
        for (var member : members) {
            var answer = read(name(member.id()));
            if (answer != null
                    && answer.startsWith(checkIndex + " ")
                    && !answer.endsWith(UNKNOWN)) {
                var digest = answer.substring(answer.indexOf(' ') + 1);
                answers.put(member, digest);
                counts.merge(digest, 1, Integer::sum);
            }
        }
        var right =
                counts.entrySet().stream()
                        .filter(count -> count.getValue() > members.size() / 2)
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(null);
        var replicas = new ArrayList<MemberDigest>();
        for (var member : members) {
            var digest = answers.get(member);
            var isSame = (digest == null || right == null) ? null : (Boolean) digest.equals(right);
            replicas.add(new MemberDigest(member.id().name(), checkIndex, digest, isSame));
        }
        return replicas;
    }

    /// Starts a check now, and waits until all members have responded or the timeout has passed.
    public List<MemberDigest> checkNow(Duration timeout) throws InterruptedException {
        var end = Deadline.in(timeout);
        long checkIndex = newest();
        put(QUESTION, String.valueOf(checkIndex));
        while (true) {
            var replicas = compare(checkIndex);
            boolean isWhole = replicas.stream().allMatch(replica -> replica.digest() != null);
            if (isWhole || !end.sleep(POLL)) {
                return replicas;
            }
        }
    }

    private @Nullable String read(String name) {
        try (var view = gateway.store().openReadView()) {
            byte @Nullable [] value = view.setting(name);
            return value == null ? null : new String(value, StandardCharsets.US_ASCII);
        }
    }

    private void put(String name, String value) {
        var bytes = value.getBytes(StandardCharsets.US_ASCII);
        var command = new PutSetting(gateway.newId(), gateway.since(), name, bytes, null);
        gateway.write(command, Deadline.in(TIMEOUT), _ -> {});
    }
}
