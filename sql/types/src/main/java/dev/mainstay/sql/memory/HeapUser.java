package dev.mainstay.sql.memory;

import com.sun.management.ThreadMXBean;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import java.lang.management.ManagementFactory;

/// One session as [NodeHeap] sees it: a holder of memory that can be forced to free it. The
/// session's thread calls [#begin], [#check] and [#end]; any thread may stop it.
public final class HeapUser {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// A session may keep 1/n of the heap from one statement to the next.
    private static final int QUOTA_PART = 3;

    /// The operations that the heap needs from a session. Called by any thread.
    public interface Owner {

        /// Measures the memory that the session and its running statement keep alive.
        DeepSize.Size measure();

        /// Ends any wait of the running statement.
        void wake();

        /// Terminates the session.
        void terminate();
    }

    private enum State {
        IDLE,
        RUNNING,
        STOPPED
    }

    private final NodeHeap heap;
    private final Owner owner;

    /// Written under `this`, like the three fields below.
    private volatile State state = State.IDLE;

    private volatile long thread;
    private volatile long allocatedAtBegin;
    private volatile boolean isTerminated;

    /// The thread's count of allocated bytes when it last waited for room.
    private long allocatedAtRequest;

    /// Until the thread's count reaches this, the session cannot have grown beyond its quota.
    private long allocatedAtQuota;

    /// The count of the thread that has left the session; -1 if the session has a thread.
    private long allocatedAtLeave = -1;

    HeapUser(NodeHeap heap, Owner owner) {
        this.heap = heap;
        this.owner = owner;
    }

    /// Marks the start of the calling thread's work on a client's message.
    public synchronized void begin() {
        end();
        thread = Thread.currentThread().threadId();
        allocatedAtBegin = THREADS.getCurrentThreadAllocatedBytes();
        state = State.RUNNING;
        if (allocatedAtLeave >= 0) {
            long shift = allocatedAtBegin - allocatedAtLeave;
            allocatedAtRequest += shift;
            allocatedAtQuota += allocatedAtQuota == 0 ? 0 : shift;
            allocatedAtLeave = -1;
        }
    }

    /// Notes that the next message may run on another thread, which has another count of allocated
    /// bytes.
    public void leaveThread() {
        if (allocatedAtLeave < 0) {
            allocatedAtLeave = allocatedByThread();
        }
    }

    /// Marks the end of the work on a message, including the cleanup after a failure.
    public synchronized void end() {
        if (state == State.STOPPED) {
            Interrupts.lower();
        }
        state = State.IDLE;
    }

    /// Unregisters the session.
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

    /// Throws 53200 if the session keeps more than its quota between statements. The client thus
    /// learns of the growth while the node still has room, and can free memory instead of being
    /// terminated. After a refusal the session may allocate another megabyte.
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

    /// Returns the bytes that the calling thread has allocated since it started.
    public static long allocatedByThread() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    public static SqlException stopped() {
        return NodeHeap.outOfMemory("The statement held the most memory when the node ran short.");
    }

    DeepSize.Size measure() {
        return owner.measure();
    }

    /// Returns the bytes that the running statement has allocated, garbage included: an upper bound
    /// of what it holds.
    long allocated() {
        return state == State.IDLE
                ? 0
                : Math.max(0, THREADS.getThreadAllocatedBytes(thread) - allocatedAtBegin);
    }

    boolean isIdle() {
        return state == State.IDLE;
    }

    boolean isCaller() {
        return state != State.IDLE && thread == Thread.currentThread().threadId();
    }

    /// Returns whether `other` is at work inside this user's work, on the same thread.
    boolean encloses(HeapUser other) {
        return state != State.IDLE
                && other.state != State.IDLE
                && thread == other.thread
                && allocatedAtBegin < other.allocatedAtBegin;
    }

    public boolean isStopped() {
        return state == State.STOPPED;
    }

    public boolean isTerminated() {
        return isTerminated;
    }

    /// Stops the running statement. Returns false if there is none, or if it was already told to
    /// stop.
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
