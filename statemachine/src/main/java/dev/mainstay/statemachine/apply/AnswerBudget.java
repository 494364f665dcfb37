package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.KvAnswer.Found;
import org.jspecify.annotations.Nullable;

/// Limits the memory of one request's answer, and the number of keys that it may scan while other
/// entries wait to be applied. Nothing else bounds a read, and a range may be larger than the heap.
/// Confined to the reading thread.
public final class AnswerBudget {

    private static final long CALL_BYTES = 64L << 20;

    /// The limit for one transaction that is answered on the apply thread, where later entries wait
    /// for it.
    private static final long APPLY_BYTES = 4L << 20;

    /// The limit for all commands of an entry, whose answers are in memory at the same time.
    private static final long ENTRY_BYTES = 32L << 20;

    /// How many keys the commands of one entry may scan on the apply thread. The next two constants
    /// bound the share of one command. A range with a limit scans more keys than it returns,
    /// because it counts them all.
    private static final long ENTRY_KEYS = 10_000;

    private static final long APPLY_KEYS_MAX = 1_000;
    private static final long APPLY_KEYS_MIN = 100;

    /// The overhead of one key: its objects here and in the response.
    private static final long KEY_BYTES = 250;

    private final @Nullable AnswerBudget parent;
    private final long bytes;
    private long left;
    private long keysLeft;

    private AnswerBudget(long bytes, long keys, @Nullable AnswerBudget parent) {
        this.parent = parent;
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

    /// Returns one command's share of this entry-wide budget.
    AnswerBudget forCommand() {
        long keys = Math.clamp(keysLeft, APPLY_KEYS_MIN, APPLY_KEYS_MAX);
        return new AnswerBudget(APPLY_BYTES, keys, this);
    }

    /// Counts a scanned key, whether or not it is returned.
    void countScannedKey() {
        keysLeft--;
        if (parent != null) {
            parent.countScannedKey();
        }
    }

    /// Charges a key that becomes part of the answer. Returns false if the budget is exceeded; no
    /// part of the answer may be sent then.
    public boolean charge(Found found) {
        add(-bytes(found));
        return !isExceeded();
    }

    /// Refunds a key that was charged and then dropped from the answer.
    void refund(Found found) {
        add(bytes(found));
    }

    /// Refunds everything, because the answer is discarded.
    void refundAll() {
        add(bytes - left);
    }

    private void add(long count) {
        left += count;
        if (parent != null) {
            parent.add(count);
        }
    }

    private static long bytes(Found found) {
        return KEY_BYTES + found.key().length() + found.version().value().length;
    }

    public boolean isExceeded() {
        return left < 0 || (parent != null && (keysLeft < 0 || parent.left < 0));
    }
}
