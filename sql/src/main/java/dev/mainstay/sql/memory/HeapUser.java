package dev.mainstay.sql.memory;

import com.sun.management.ThreadMXBean;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import java.lang.management.ManagementFactory;

/// One session as [NodeHeap] sees it: something that holds memory, and can be made to give it up.
/// The session's thread calls [#begin], [#check] and [#end]; any thread may stop it.
public final class HeapUser {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// A session may keep one part of so many of the heap from one statement to the next.
    private static final int QUOTA_PART = 3;

    /// What the heap needs of a session. Any thread.
    public interface Owner {

        /// The memory that the session and its running statement keep alive.
        DeepSize.Size measure();

        /// Ends what the running statement waits for.
        void wake();

        /// Ends the session.
        void terminate();
    }

    private enum State {
        IDLE,
        RUNNING,
        STOPPED
    }

    private final NodeHeap heap;
    private final Owner owner;

    /// Written under `this`, as the three fields below.
    private volatile State state = State.IDLE;

    private volatile long thread;
    private volatile long allocatedAtBegin;
    private volatile boolean isTerminated;

    /// Whether a statement was refused since the heap last had room. Written by [HeapUsers].
    volatile boolean wasRefused;

    /// The thread's count of allocated bytes when it last asked for room.
    private long allocatedAtRequest;

    /// Until the thread's count reaches this, the session cannot have grown beyond its quota.
    private long allocatedAtQuota;

    HeapUser(NodeHeap heap, Owner owner) {
        this.heap = heap;
        this.owner = owner;
    }

    /// The calling thread begins to work on a message of the client.
    public synchronized void begin() {
        end();
        thread = Thread.currentThread().threadId();
        allocatedAtBegin = THREADS.getCurrentThreadAllocatedBytes();
        state = State.RUNNING;
    }

    /// The message is answered, or its failure is cleaned up.
    public synchronized void end() {
        if (state == State.STOPPED) {
            Interrupts.lower();
        }
        state = State.IDLE;
    }

    /// The session has ended.
    public void close() {
        end();
        heap.users().remove(this);
    }

    /// Throws 53200 if the statement was stopped. While the heap is short, the session has to wait
    /// for room after each megabyte that it allocates, over however many statements.
    public void check() {
        if (state != State.STOPPED && heap.isShort()) {
            long allocated = THREADS.getCurrentThreadAllocatedBytes();
            if (Math.abs(allocated - allocatedAtRequest) >= NodeHeap.LARGE) {
                allocatedAtRequest = allocated;
                heap.relieve();
            }
        }
        if (state == State.STOPPED) {
            throw stopped();
        }
    }

    /// Throws 53200 if the session keeps more than its quota between statements. So it learns of
    /// its growth while the node still has room, and can give memory back instead of being
    /// terminated: after a refusal it may allocate another megabyte.
    public void checkQuota() {
        if (allocatedAtBegin < allocatedAtQuota) {
            return;
        }
        long quota = heap.max() / QUOTA_PART;
        long left = allocatedAtQuota == 0 ? quota : quota - owner.measure().bytes();
        allocatedAtQuota =
                THREADS.getCurrentThreadAllocatedBytes()
                        + (left < 0 ? NodeHeap.LARGE : Math.max(left, quota / 8));
        if (left < 0) {
            throw NodeHeap.outOfMemory(
                            "The session keeps more than the "
                                    + (quota >> 20)
                                    + " MB that one session may.")
                    .withHint(
                            "End the transaction, or free memory with CLOSE, DEALLOCATE or"
                                    + " DISCARD.");
        }
    }

    /// How many bytes the calling thread has allocated since it began.
    public static long allocatedByThread() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    public static SqlException stopped() {
        return NodeHeap.outOfMemory("The statement held the most memory when the node ran short.");
    }

    DeepSize.Size measure() {
        return owner.measure();
    }

    /// What the running statement has allocated, garbage included: it cannot hold more than that.
    long allocated() {
        return state == State.IDLE
                ? 0
                : Math.max(0, THREADS.getThreadAllocatedBytes(thread) - allocatedAtBegin);
    }

    boolean isCaller() {
        return state != State.IDLE && thread == Thread.currentThread().threadId();
    }

    public boolean isStopped() {
        return state == State.STOPPED;
    }

    public boolean isTerminated() {
        return isTerminated;
    }

    /// Stops the running statement. False if there is none, or if it has not obeyed before.
    boolean stop() {
        synchronized (this) {
            if (state != State.RUNNING) {
                return false;
            }
            state = State.STOPPED;
            Interrupts.raise();
        }
        owner.wake();
        return true;
    }

    void terminate() {
        isTerminated = true;
        var _ = stop();
        owner.terminate();
    }
}
