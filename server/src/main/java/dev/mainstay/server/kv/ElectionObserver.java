package dev.mainstay.server.kv;

import dev.mainstay.client.proto.LeaderResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// One client that watches an election: hears of each leader and of all that it proclaims.
///
/// Runs on a virtual thread of its own, which is interrupted when the client gives up, waits while
/// it does not read, and is woken by changes of the leader's key alone, or of any contender's while
/// nobody leads. What changed is read from the feed then, so that nothing piles up here.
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

    /// Guarded by `news`: the revisions of the first and the last change that was not looked at, or
    /// 0.
    private long firstNews;

    private long lastNews;

    private volatile boolean isLost; // volatile: set by the follower of the feed

    /// Whose changes wake this.
    private @Nullable KeyRange watched;

    /// The leader's key, or null while there is none.
    private @Nullable Key leader;

    /// The client has heard of everything up to this revision.
    private long told;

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
        var thread = Thread.ofVirtual().name("observation").unstarted(this::run);
        call.setOnReadyHandler(room::release);
        call.setOnCancelHandler(thread::interrupt);
        thread.start();
    }

    private void run() {
        var error = EtcdError.INTERNAL;
        try {
            recipes.awaitStrict();
            while (true) {
                lookForLeader();
                boolean isOver = false;
                while (!isOver) {
                    isOver = hear();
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

    /// Tells who leads now, if anyone does.
    private void lookForLeader() throws InterruptedException {
        watch(contenders);
        KvAnswer.Found first;
        try (var view = gateway.store().openReadView()) {
            first = LockRecipes.first(view, contenders);
            told = view.position().revision();
        }
        leader = null;
        if (first != null) {
            follow(first.key());
            tell(first, told);
        }
    }

    private void follow(Key newLeader) {
        leader = newLeader;
        watch(KeyRange.only(newLeader));
    }

    /// Waits for changes, and tells of them; true when the leader's key was deleted.
    private boolean hear() throws CompactedException, InterruptedException, Rejection {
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
        return from != 0 && to > told && pass(Math.max(from, told + 1), to);
    }

    private boolean pass(long from, long to) throws CompactedException, InterruptedException {
        try (var cursor = gateway.feed().open(from)) {
            while (told < to) {
                var batch = cursor.next(BATCH_BYTES_MAX);
                assert !batch.isEmpty() : "nothing at " + cursor.at() + ", though told of " + to;
                for (var revised : batch) {
                    for (var change : revised.changes()) {
                        if (isOver(change)) {
                            return true;
                        }
                    }
                }
                told = cursor.at() - 1;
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
            tell(new KvAnswer.Found(change.key(), now), now.modRevision());
        }
        return false;
    }

    private void tell(KvAnswer.Found found, long revision) throws InterruptedException {
        while (!call.isReady()) {
            room.acquire();
        }
        var news =
                LeaderResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .setKv(KvResponses.keyValue(found))
                        .build();
        isEnded = !UnaryReply.sends(call, news);
        if (isEnded) {
            throw new InterruptedException("the call was ended");
        }
    }
}
