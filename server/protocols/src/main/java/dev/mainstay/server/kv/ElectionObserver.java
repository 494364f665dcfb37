package dev.mainstay.server.kv;

import dev.mainstay.client.proto.LeaderResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.support.Threads;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Serves one Observe call: sends the client each leader of an election and every value that the
/// leader proclaims.
///
/// It runs on its own virtual thread, which is interrupted when the client cancels and waits while
/// the client does not read. Only changes of the leader's key wake it, or of any contender's key
/// while there is no leader. It then reads the changes from the feed, so nothing is buffered here.
final class ElectionObserver implements KeyChanges.Listener {

    private static final long BATCH_BYTES_MAX = 1 << 20;

    private final Gateway gateway;
    private final ResponseHeaders headers;
    private final LockRecipes recipes;
    private final KeyRange contenders;
    private final ServerCallStreamObserver<LeaderResponse> call;

    /// Released whenever there was a change.
    private final Semaphore news = new Semaphore(0);

    /// Released whenever the client can take more.
    private final Semaphore room = new Semaphore(0);

    /// The revisions of the first and the last unprocessed change; the first is 0 if there is none.
    /// Guarded by `news`.
    private long firstNews;

    private long lastNews;

    private volatile boolean isLost; // volatile: set by the follower of the feed

    /// The keys whose changes wake this observer.
    private @Nullable KeyRange watched;

    /// The leader's key, or null while there is none.
    private @Nullable Key leader;

    /// The client has been sent everything up to this revision.
    private long sentRevision;

    private boolean isEnded;

    ElectionObserver(
            Gateway gateway,
            ResponseHeaders headers,
            LockRecipes recipes,
            KeyRange contenders,
            ServerCallStreamObserver<LeaderResponse> call) {
        this.gateway = gateway;
        this.headers = headers;
        this.recipes = recipes;
        this.contenders = contenders;
        this.call = call;
    }

    /// Must be called before the service's method returns.
    void start() {
        var thread = Threads.virtual("observation").unstarted(this::run);
        call.setOnReadyHandler(room::release);
        call.setOnCancelHandler(thread::interrupt);
        thread.start();
    }

    private void run() {
        var error = EtcdError.INTERNAL;
        try {
            recipes.awaitStrict();
            while (true) {
                findLeader();
                boolean isOver = false;
                while (!isOver) {
                    isOver = forwardChanges();
                }
            }
        } catch (Rejection e) {
            error = e.error();
        } catch (CompactedException e) {
            error = EtcdError.OBSERVE_ENDED;
        } catch (InterruptedException e) {
            error = EtcdError.STOPPED;
        } finally {
            watch(null);
            if (!isEnded) {
                call.onError(error.asRuntimeException());
            }
        }
    }

    @Override
    public void changed(Change change, long revision) {
        synchronized (news) {
            firstNews = firstNews == 0 ? revision : firstNews;
            lastNews = revision;
        }
        news.release();
    }

    @Override
    public void lost() {
        isLost = true;
        news.release();
    }

    /// Adds the new range before it removes the old one, so that no change of a key in both is
    /// missed.
    private void watch(@Nullable KeyRange range) {
        if (range != null) {
            recipes.changes().add(range, this);
        }
        if (watched != null) {
            recipes.changes().remove(watched, this);
        }
        watched = range;
    }

    /// Finds the current leader, if any, and sends it to the client.
    private void findLeader() throws InterruptedException {
        watch(contenders);
        KvAnswer.Found first;
        try (var view = gateway.store().openReadView()) {
            first = LockRecipes.first(view, contenders);
            sentRevision = view.position().revision();
        }
        leader = null;
        if (first != null) {
            follow(first.key());
            send(first, sentRevision);
        }
    }

    private void follow(Key newLeader) {
        leader = newLeader;
        watch(KeyRange.only(newLeader));
    }

    /// Waits for changes and sends them. Returns true when the leader's key was deleted.
    private boolean forwardChanges() throws CompactedException, InterruptedException, Rejection {
        news.acquire();
        news.drainPermits();
        if (isLost) {
            throw new Rejection(EtcdError.OBSERVE_ENDED);
        }
        long from;
        long to;
        synchronized (news) {
            from = firstNews;
            to = lastNews;
            firstNews = 0;
        }
        return from != 0 && to > sentRevision && pass(Math.max(from, sentRevision + 1), to);
    }

    private boolean pass(long from, long to) throws CompactedException, InterruptedException {
        try (var cursor = gateway.feed().open(from)) {
            while (sentRevision < to) {
                var batch = cursor.next(BATCH_BYTES_MAX);
                assert !batch.isEmpty()
                        : "nothing at " + cursor.nextRevision() + ", though told of " + to;
                for (var revised : batch) {
                    for (var change : revised.changes()) {
                        if (isOver(change)) {
                            return true;
                        }
                    }
                }
                sentRevision = cursor.nextRevision() - 1;
            }
        }
        return false;
    }

    private boolean isOver(Change change) throws InterruptedException {
        var now = change.now();
        if (now == null) {
            return change.key().equals(leader);
        }
        if (leader == null && contenders.contains(change.key())) {
            follow(change.key());
        }
        if (change.key().equals(leader)) {
            send(new KvAnswer.Found(change.key(), now), now.modRevision());
        }
        return false;
    }

    private void send(KvAnswer.Found found, long revision) throws InterruptedException {
        while (!call.isReady()) {
            room.acquire();
        }
        var news =
                LeaderResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .setKv(KvResponses.keyValue(found))
                        .build();
        isEnded = !UnaryReply.trySend(call, news);
        if (isEnded) {
            throw new InterruptedException("the call was ended");
        }
    }
}
