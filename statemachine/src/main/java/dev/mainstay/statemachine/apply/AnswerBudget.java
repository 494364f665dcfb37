package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.KvAnswer.Found;
import org.jspecify.annotations.Nullable;

/// How much memory the answer to one call may still take, and how many keys may be looked at for it
/// while other entries wait. Nothing else limits what is read: a range may be larger than the
/// process's memory. Confined to the thread that reads.
public final class AnswerBudget {

    private static final long CALL_BYTES = 64L << 20;

    /// For a transaction that is answered on the apply thread: the entries behind it wait.
    private static final long APPLY_BYTES = 4L << 20;

    /// For all commands of an entry: their answers are there at the same time.
    private static final long ENTRY_BYTES = 32L << 20;

    /// Keys that the commands of an entry may look at on the apply thread, all together and each of
    /// them. A range with a limit looks at more keys than it returns, since it counts them to the
    /// end.
    private static final long ENTRY_KEYS = 10_000;

    private static final long APPLY_KEYS_MAX = 1_000;
    private static final long APPLY_KEYS_MIN = 100;

    /// What a key costs beside its bytes: the objects here and those of the response.
    private static final long KEY_BYTES = 250;

    private final @Nullable AnswerBudget whole;
    private final long bytes;
    private long left;
    private long keysLeft;

    private AnswerBudget(long bytes, long keys, @Nullable AnswerBudget whole) {
        this.whole = whole;
        this.bytes = bytes;
        this.left = bytes;
        this.keysLeft = keys;
    }

    public static AnswerBudget ofCall() {
        return new AnswerBudget(CALL_BYTES, Long.MAX_VALUE, null);
    }

    static AnswerBudget ofEntry() {
        return new AnswerBudget(ENTRY_BYTES, ENTRY_KEYS, null);
    }

    /// The part of one command, if this is the room of an entry.
    AnswerBudget forCommand() {
        long keys = Math.clamp(keysLeft, APPLY_KEYS_MIN, APPLY_KEYS_MAX);
        return new AnswerBudget(APPLY_BYTES, keys, this);
    }

    /// Counts a key that is looked at, be it a part of the answer or not.
    void look() {
        keysLeft--;
        if (whole != null) {
            whole.look();
        }
    }

    /// Counts what becomes a part of the answer. False if the answer has outgrown its room: nothing
    /// of it may be sent then.
    public boolean take(Found found) {
        add(-bytes(found));
        return !isExceeded();
    }

    /// Of something that was taken, and is not a part of the answer after all.
    void giveBack(Found found) {
        add(bytes(found));
    }

    /// Nothing of the answer is kept.
    void giveBackAll() {
        add(bytes - left);
    }

    private void add(long count) {
        left += count;
        if (whole != null) {
            whole.add(count);
        }
    }

    private static long bytes(Found found) {
        return KEY_BYTES + found.key().length() + found.version().value().length;
    }

    public boolean isExceeded() {
        return left < 0 || (whole != null && (keysLeft < 0 || whole.left < 0));
    }
}
