package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// One message to a remote leader: row locks to take if they are free, and what else the statement
/// needs from there. The leader tries the locks and draws the sequence values in the statement's
/// order, and then proves.
///
/// @param skipUntil 0 to stop at the first lock that is not free; else such locks are skipped,
///   until so many are taken
public record LockBatch(List<LockRequest> requests, int skipUntil, Proof proof, List<Draw> draws) {

    /// Whether the reply must cover every acknowledged commit, and what may prove that.
    public enum Proof {
        NONE,
        LEASED,
        STRICT
    }

    /// A request for the next value of a sequence. Its answer is that of [Drawn], and is empty if
    /// the leader refuses.
    ///
    /// @param position how many of the lock requests come before it
    /// @param placeholder stands for the value in the keys of later lock requests
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Draw(int position, byte[] request, long placeholder) {

        /// Whether the leader would find the placeholder in a key.
        public boolean isIn(byte[] key) {
            return replace(key, placeholder, key.clone());
        }

        /// A mistake here changes no key of a row, since the statement computes its keys itself.
        private boolean replace(byte[] key, long value, byte[] result) {
            for (int width = Long.BYTES; width >= Integer.BYTES; width /= 2) {
                var sought = keyPart(placeholder, width);
                for (int at = key.length - width; at > Integer.BYTES; at--) {
                    if (Arrays.equals(key, at, at + width, sought, 0, width)) {
                        System.arraycopy(keyPart(value, width), 0, result, at, width);
                        return true;
                    }
                }
            }
            return false;
        }

        private static byte[] keyPart(long value, int width) {
            var all = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            var part = Arrays.copyOfRange(all, Long.BYTES - width, Long.BYTES);
            part[0] ^= Byte.MIN_VALUE;
            return part;
        }
    }

    /// A sequence value, and the revision that the leader had applied before it drew the value.
    public record Drawn(long value, long revision) {

        public byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES).putLong(value).putLong(revision).array();
        }

        private static Drawn decode(byte[] answer) {
            var in = ByteBuffer.wrap(answer);
            return new Drawn(in.getLong(), in.getLong());
        }
    }

    /// @param taken the result of each request that the leader has tried
    /// @param drawn the value of each draw that the leader has made
    public record Reply(List<Boolean> taken, boolean isProven, List<Drawn> drawn) {
        public static final Reply NONE = new Reply(List.of(), false, List.of());
    }

    /// Returns a request, with drawn values for the placeholders in its key.
    public LockRequest request(int index, List<Drawn> drawn) {
        var request = requests.get(index);
        if (drawn.isEmpty()) {
            return request;
        }
        var key = request.key().bytes().clone();
        for (int i = 0; i < drawn.size() && draws.get(i).position <= index; i++) {
            draws.get(i).replace(request.key().bytes(), drawn.get(i).value, key);
        }
        return new LockRequest(Key.wrap(key), request.mode());
    }

    /// Whether a request only tests that nobody writes a row. The leader does not keep that lock.
    public static boolean isProbe(LockRequest request) {
        return request.mode() == RowLockMode.EXISTENCE.mode();
    }

    /// Serves the requests and draws in their order, and returns a reply that is not proven.
    ///
    /// @param sequences answers a [Draw]
    /// @param reduce see [LockOwner#reduce]
    public Reply take(
            UnaryOperator<byte[]> sequences,
            Predicate<LockRequest> tryLock,
            Consumer<Map<Key, Integer>> reduce) {
        var taken = new ArrayList<Boolean>();
        var drawn = new ArrayList<Drawn>(0);
        int count = 0;
        for (int i = 0; drawUpTo(i, sequences, drawn) && i < requests.size(); i++) {
            var request = request(i, drawn);
            boolean isTaken = tryLock.test(request);
            taken.add(isTaken);
            if (isTaken && isProbe(request)) {
                reduce.accept(Map.of(request.key(), ~request.bit()));
            }
            if (isTaken ? ++count == skipUntil : skipUntil == 0) {
                break;
            }
        }
        return new Reply(taken, false, drawn);
    }

    /// Makes the draws that come before a request. Returns false if one is refused.
    private boolean drawUpTo(int index, UnaryOperator<byte[]> sequences, List<Drawn> drawn) {
        while (drawn.size() < draws.size() && draws.get(drawn.size()).position <= index) {
            var answer = sequences.apply(draws.get(drawn.size()).request);
            if (answer.length == 0) {
                return false;
            }
            drawn.add(Drawn.decode(answer));
        }
        return true;
    }
}
