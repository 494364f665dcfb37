package dev.mainstay.client.jdbc;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What pgjdbc has sent in one go, and what it has been shown of the answer. The exchange ends when
/// each Sync, Query and FunctionCall has had its ReadyForQuery.
///
/// An answer is held back until it is whole, because what nobody has seen need not come out the
/// same in a replay. Notices are passed on at once, but count as shown only with the rest.
final class Exchange {

    /// The most bytes of requests that are kept for a transaction's replay.
    static final int KEPT_BYTES_MAX = 16 << 20;

    private static final int HELD_BYTES_MAX = 256 << 10;

    final long beganMillis = System.currentTimeMillis();

    /// Where the answer begins in the current session's stream.
    long start;

    /// Whether a session that is lost may have run the request.
    boolean isRepeated;

    int recoveries;

    /// Set by any thread.
    volatile boolean isCancelled;

    /// Null if the request is too large.
    private @Nullable ByteArrayOutputStream request = new ByteArrayOutputStream();

    /// The header of the request's next message, and the bytes that its current message lacks.
    private final ByteBuffer header = ByteBuffer.allocate(Message.HEADER);

    private int lacking;

    /// The ReadyForQuery messages that the request calls for.
    private int readies;

    /// The Execute messages since the last Sync, Query or FunctionCall, and those before it.
    private int executes;

    private int lastExecutes;
    private char lastType;

    /// @param end where the message ends in its session's stream
    private record Held(Message message, long end) {}

    private final List<Held> held = new ArrayList<>();
    private int heldReadies;
    private long heldBytes;

    private final Shown shown = new Shown();
    private final Consumer<Message> notices;

    /// The notices of lost answers, which a replay does not pass on again.
    private final List<Message> lostNotices = new ArrayList<>();

    Exchange(Consumer<Message> notices) {
        this.notices = notices;
    }

    /// The messages of an answer, as a count and a digest.
    static final class Shown {
        private @Nullable MessageDigest digest;
        int messages;
        int readies;

        /// The statements that were completed since the last ReadyForQuery.
        int completions;

        /// False while the application has only been asked for the data of a COPY.
        boolean hasResults;

        void add(Message message) {
            messages++;
            readies += message.type() == 'Z' ? 1 : 0;
            completions = countCompletion(completions, message);
            hasResults |= message.type() != 'G';
            try {
                digest = digest == null ? MessageDigest.getInstance("SHA-256") : digest;
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every JDK has it", e);
            }
            digest.update(message.bytes(), 0, message.type() == 'G' ? 1 : message.bytes().length);
        }

        byte[] hash() {
            try {
                return digest == null ? new byte[0] : ((MessageDigest) digest.clone()).digest();
            } catch (CloneNotSupportedException e) {
                // No other answer will have this hash.
                return Message.utf8(UUID.randomUUID().toString());
            }
        }
    }

    private static int countCompletion(int before, Message next) {
        return next.type() == 'Z' ? 0 : before + (next.isCompletion() ? 1 : 0);
    }

    /// What a replay needs of an exchange.
    ///
    /// @param readies how many ReadyForQuery messages the whole answer has
    /// @param messages how many messages were shown
    record Recorded(byte[] request, int readies, int messages, byte[] hash) {}

    void addRequest(byte[] bytes, int from, int length) {
        if (request != null && length > KEPT_BYTES_MAX - request.size()) {
            request = null;
        }
        if (request != null) {
            request.write(bytes, from, length);
        }
        for (int at = from, end = from + length; at < end; ) {
            if (lacking > 0) {
                int skipped = Math.min(lacking, end - at);
                lacking -= skipped;
                at += skipped;
            } else if (!header.put(bytes[at++]).hasRemaining()) {
                count((char) header.get(0));
                lacking = header.getInt(1) - 4;
                header.clear();
            }
        }
    }

    private void count(char type) {
        executes += type == 'E' ? 1 : 0;
        if (type == 'S' || type == 'Q' || type == 'F') {
            readies++;
            lastExecutes = executes;
            executes = 0;
        }
        lastType = type;
    }

    /// Returns whether the bytes so far end with a Sync or a Query.
    boolean endsInWholeRequest() {
        return (lastType == 'S' || lastType == 'Q') && lacking == 0 && header.position() == 0;
    }

    /// Returns whether pgjdbc waits for the answer. During a COPY it only looks for messages.
    boolean isAwaited() {
        return (endsInWholeRequest() && shown.messages == 0) || lastType == 'c';
    }

    /// Holds a message back, and returns whether the held messages must be shown now.
    ///
    /// @param end where the message ends in its session's stream; 0 if no session has sent it
    boolean hold(Message message, long end) {
        if (message.type() == 'N') {
            passOn(message);
        }
        held.add(new Held(message, end));
        heldBytes += message.bytes().length;
        heldReadies += message.type() == 'Z' ? 1 : 0;
        return heldReadies >= unanswered()
                || heldBytes > HELD_BYTES_MAX
                || message.type() == 'G'
                // The client of a COPY looks for an error while it sends.
                || (message.type() == 'E' && shown.messages > 0);
    }

    private void passOn(Message notice) {
        if (lostNotices.isEmpty()
                || !Arrays.equals(lostNotices.remove(0).bytes(), notice.bytes())) {
            notices.accept(notice);
        }
    }

    /// Returns the held messages except for the notices. All count as shown from now on.
    List<Message> release() {
        var released = new ArrayList<>(heldMessages());
        clearHeld();
        for (var message : released) {
            if (message.type() == 'G' && lastType == 'S') {
                // The node ignores a Sync during a COPY, and pgjdbc sends another.
                readies--;
            }
            if (!message.isFailover('V')) {
                shown.add(message);
            }
        }
        released.removeIf(message -> message.type() == 'N');
        return released;
    }

    void discardHeld() {
        lostNotices.addAll(
                0, heldMessages().stream().filter(message -> message.type() == 'N').toList());
        clearHeld();
    }

    /// Discards what has arrived from behind a position in the session's stream.
    void discardHeldAfter(long position) {
        held.removeIf(one -> one.end > position);
        heldReadies = (int) held.stream().filter(one -> one.message.type() == 'Z').count();
    }

    private List<Message> heldMessages() {
        return held.stream().map(Held::message).toList();
    }

    private void clearHeld() {
        held.clear();
        heldBytes = 0;
        heldReadies = 0;
    }

    /// Returns how many ReadyForQuery messages pgjdbc still waits for.
    int unanswered() {
        return readies - shown.readies;
    }

    /// Returns whether a commit that has ended its statement has also ended the whole request. The
    /// answer must be held up to that commit, and no further: a statement that was completed behind
    /// the commit is not committed.
    ///
    /// @param hasTag whether the commit came before the completion of its statement
    boolean isEndedByCommit(boolean hasTag) {
        int completions = shown.completions;
        for (var one : held) {
            completions = countCompletion(completions, one.message);
        }
        // A node marks a commit as the end of its statement only at the end of a Query.
        int due = lastType == 'S' ? completions + (hasTag ? 1 : 0) : 0;
        return unanswered() - heldReadies == 1 && executes == 0 && lastExecutes == due;
    }

    /// Returns whether the node has finished a part of the request, and may have committed it.
    boolean hasFinishedPart() {
        return shown.readies + heldReadies > 0;
    }

    boolean hasArrivals() {
        return shown.messages > 0 || !held.isEmpty();
    }

    boolean hasShownResults() {
        return shown.hasResults;
    }

    /// Returns null if the request was too large to keep.
    @Nullable Recorded recorded() {
        return request == null
                ? null
                : new Recorded(request.toByteArray(), readies, shown.messages, shown.hash());
    }
}
