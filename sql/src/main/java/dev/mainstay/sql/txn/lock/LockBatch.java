package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One message to a remote leader: row locks to take if they are free, and what else the statement
/// needs from there. The leader draws the sequence value, tries the locks, and then proves.
///
/// @param skipUntil 0 to stop at the first lock that is not free; else such locks are skipped,
///   until so many are taken
public record LockBatch(
        List<LockRequest> requests, int skipUntil, Proof proof, @Nullable Draw draw) {

    /// Whether the reply must cover every acknowledged commit, and what may prove that.
    public enum Proof {
        NONE,
        LEASED,
        STRICT
    }

    /// A request for the next value of a sequence, whose answer begins with the value.
    ///
    /// @param key the unique key that the value will end, or null
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Draw(byte[] request, @Nullable DrawnKey key) {}

    /// A key that ends in an integer of `width` bytes, which is not known yet.
    public record DrawnKey(Key prefix, int width) {
        /// A mistake here costs only a round trip, since the statement computes its keys itself.
        private LockRequest lock(long value) {
            var key = Arrays.copyOf(prefix.bytes(), prefix.length() + width);
            for (int i = 1; i <= width; i++) {
                key[key.length - i] = (byte) (value >> (Byte.SIZE * (i - 1)));
            }
            key[prefix.length()] ^= Byte.MIN_VALUE;
            return new LockRequest(Key.wrap(key), RowLockMode.UPDATE.mode());
        }
    }

    /// @param taken the result of each of [#requestsAfter] that the leader has tried
    /// @param drawn the answer to the [Draw], or null if nothing was drawn
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Reply(List<Boolean> taken, boolean isProven, byte @Nullable [] drawn) {
        public static final Reply NONE = new Reply(List.of(), false, null);
    }

    /// Returns the requests, followed by one for the key of a drawn value.
    public List<LockRequest> requestsAfter(byte @Nullable [] drawn) {
        if (drawn == null || draw == null || draw.key == null) {
            return requests;
        }
        var all = new ArrayList<>(requests);
        all.add(draw.key.lock(ByteBuffer.wrap(drawn).getLong()));
        return all;
    }

    /// Whether a request only tests that nobody writes a row. The leader does not keep that lock.
    public static boolean isProbe(LockRequest request) {
        return request.mode() == RowLockMode.EXISTENCE.mode();
    }

    /// Tries the locks in their order, and returns [Reply#taken].
    ///
    /// @param reduce see [LockOwner#reduce]
    public List<Boolean> take(
            byte @Nullable [] drawn,
            Predicate<LockRequest> tryLock,
            Consumer<Map<Key, Integer>> reduce) {
        var taken = new ArrayList<Boolean>();
        int count = 0;
        for (var request : requestsAfter(drawn)) {
            boolean isTaken = tryLock.test(request);
            taken.add(isTaken);
            if (isTaken && isProbe(request)) {
                reduce.accept(Map.of(request.key(), ~request.bit()));
            }
            if (isTaken ? ++count == skipUntil : skipUntil == 0) {
                break;
            }
        }
        return taken;
    }
}
