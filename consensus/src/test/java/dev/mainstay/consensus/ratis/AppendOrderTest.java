package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendOrderTest {

    private static final AppendEntriesReplyProto SUCCESS = reply(AppendResult.SUCCESS);

    private final List<String> given = new ArrayList<>();
    private final List<CompletableFuture<AppendEntriesReplyProto>> answers = new ArrayList<>();
    private final AppendOrder order = new AppendOrder(this::take);

    private CompletableFuture<AppendEntriesReplyProto> take(AppendEntriesRequestProto request) {
        var indices = request.getEntriesList().stream().map(LogEntryProto::getIndex).toList();
        var previous =
                request.hasPreviousLog()
                        ? String.valueOf(request.getPreviousLog().getIndex())
                        : "none";
        given.add(
                "%d: %s%s%s"
                        .formatted(
                                request.getLeaderTerm(),
                                indices,
                                indices.isEmpty() ? " after " + previous : "",
                                request.getLeaderCommit() < 0 ? ", no commit" : ""));
        var answer = new CompletableFuture<AppendEntriesReplyProto>();
        answers.add(answer);
        return answer;
    }

    private static AppendEntriesReplyProto reply(AppendResult result) {
        return AppendEntriesReplyProto.newBuilder().setResult(result).build();
    }

    /// Entries of the leader's own term from `first` to `last`; none if `last` is smaller.
    private static AppendEntriesRequestProto request(long term, long first, long last) {
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(term)
                        .setPreviousLog(TermIndexProto.getDefaultInstance());
        for (long index = first; index <= last; index++) {
            request.addEntries(entry(term, index));
        }
        return request.build();
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build();
    }

    private static AppendEntriesRequestProto heartbeat(long term, long previous) {
        return request(term, 1, 0).toBuilder()
                .setPreviousLog(TermIndexProto.newBuilder().setTerm(term).setIndex(previous))
                .build();
    }

    private void send(AppendEntriesRequestProto request) {
        var _ = order.append(request);
    }

    @Test
    void requestsWithEntries_areGivenOneByOne_inTheirOrder() {
        send(request(3, 5, 6));
        send(request(3, 7, 7));
        send(request(4, 6, 6));
        assertThat(given).containsExactly("3: [5, 6]");

        answers.get(0).completeExceptionally(new IOException("the disk is gone"));
        assertThat(given).containsExactly("3: [5, 6]", "3: [7]");
        answers.get(1).complete(SUCCESS);

        assertThat(given).endsWith("3: [7]", "4: [6]");
    }

    /// Heartbeats do not wait for the disk, so a slow disk does not depose the leader.
    @Test
    void heartbeats_neverWait_andSayNothingOfEntriesUnderWay() {
        send(request(3, 5, 5));
        send(heartbeat(3, 5));
        answers.get(0).complete(SUCCESS);
        send(request(3, 6, 7));
        send(heartbeat(3, 4));
        send(heartbeat(3, 7));
        send(heartbeat(4, 7));

        assertThat(given)
                .containsExactly(
                        "3: [5]",
                        "3: [] after none, no commit",
                        "3: [6, 7]",
                        "3: [] after 4",
                        "3: [] after 5",
                        "4: [] after none, no commit");
    }

    @Test
    void aHeartbeatThatMayCommit_isOver_beforeEntriesAreTaken() {
        send(heartbeat(3, 4));
        send(request(3, 5, 5));
        send(heartbeat(3, 4));
        assertThat(given).containsExactly("3: [] after 4", "3: [] after none, no commit");

        answers.get(0).complete(SUCCESS);

        assertThat(given).endsWith("3: [5]");
    }

    @Test
    void withoutAPreviousEntry_nothingIsCommittedThatWasNotSent() {
        send(heartbeat(3, 0).toBuilder().clearPreviousLog().build());
        answers.get(0).complete(SUCCESS);
        send(request(3, 0, 0).toBuilder().clearPreviousLog().setLeaderCommit(7).build());

        assertThat(given).containsExactly("3: [] after none, no commit", "3: [0]");
    }

    @Test
    void aConfigurationThatMayReplaceSomething_isGivenTwice_beforeWhatFollows() {
        var configuration =
                entry(3, 5).toBuilder()
                        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance());
        send(request(3, 5, 4).toBuilder().addEntries(configuration).build());
        send(request(3, 6, 6));
        assertThat(given).containsExactly("3: [5], no commit");

        answers.get(0).complete(SUCCESS);
        assertThat(given).containsExactly("3: [5], no commit", "3: [5]");
        answers.get(1).complete(SUCCESS);

        assertThat(given).endsWith("3: [5]", "3: [6]");
    }

    @Test
    void aRefusedRequest_settlesNothing() {
        send(request(3, 5, 5));
        answers.get(0).complete(reply(AppendResult.INCONSISTENCY));
        send(request(3, 4, 4));

        send(heartbeat(3, 4));

        assertThat(given).containsExactly("3: [5]", "3: [4]", "3: [] after none, no commit");
    }

    @Test
    void aRequestThatCannotBeTaken_isAFailedAnswer_andHoldsNobodyUp() {
        var broken =
                new AppendOrder(request -> {
                    if (request.getLeaderTerm() == 3) {
                        throw new IOException("closed");
                    }
                    return take(request);
                });

        assertThat(broken.append(request(3, 5, 5))).isCompletedExceptionally();
        var _ = broken.append(request(4, 5, 5));

        assertThat(given).containsExactly("4: [5]");
    }

    /// Uses a real log whose disk is slow while the leader changes. Without `AppendOrder`, the
    /// member acknowledges the new leader's entry but keeps the old leader's.
    @Test
    void aFollower_hasWhatItConfirms(@TempDir Path root) throws Exception {
        assertThat(termAfterAChangeOfLeader(root.resolve("ordered"), true)).isEqualTo(4);
    }

    /// If this test fails, Ratis may have fixed the bug, and `AppendOrder` may be unnecessary.
    @Test
    void ratisAlone_confirmsWhatItDoesNotHave(@TempDir Path root) throws Exception {
        assertThat(termAfterAChangeOfLeader(root.resolve("stock"), false)).isEqualTo(3);
    }

    /// Two leaders each send an entry for the same index, and the member acknowledges the second.
    /// Returns the term of the entry that the member then has at that index.
    private static long termAfterAChangeOfLeader(Path root, boolean isGuarded) throws Exception {
        try (var follower = new SlowFollower(root, !isGuarded)) {
            var member = follower.asked(isGuarded);
            var first = member.append(follower.entry(1, 3, 0));
            var second = member.append(follower.entry(2, 4, 0));
            follower.diskIsReady();

            Await.until("both are answered", () -> first.isDone() && second.isDone());
            assertThat(second.get().getResult()).isEqualTo(AppendResult.SUCCESS);
            return follower.termAt(0);
        }
    }

    /// The follower has voted for a candidate that lacks the entry, and that will overwrite it.
    @Test
    void aFollower_doesNotConfirm_whatItAppendedAfterItsVote(@TempDir Path root) throws Exception {
        assertThat(answerAfterAVote(root.resolve("guarded"), true))
                .isEqualTo(AppendResult.NOT_LEADER);
    }

    @Test
    void ratisAlone_confirmsItToTheLeaderThatWasVotedOut(@TempDir Path root) throws Exception {
        assertThat(answerAfterAVote(root.resolve("stock"), false)).isEqualTo(AppendResult.SUCCESS);
    }

    /// Returns the reply to the second of two entries, when a vote arrives between them while the
    /// first still waits for the disk.
    private static AppendResult answerAfterAVote(Path root, boolean isGuarded) throws Exception {
        try (var follower = new SlowFollower(root, !isGuarded)) {
            var member = follower.asked(isGuarded);
            var _ = member.append(follower.entry(1, 3, 0));
            Await.until("the log has the first", () -> follower.hasEntry(0));
            var second = member.append(follower.entry(1, 3, 1));
            var vote = member.vote(follower.vote(2, 4, 3, 0));
            assertThat(vote.getServerReply().getSuccess()).isTrue();
            follower.diskIsReady();

            Await.until("it is answered", second::isDone);
            assertThat(follower.hasEntry(1)).isEqualTo(!isGuarded);
            return second.get().getResult();
        }
    }

    /// Both threads would write the configuration through one temporary file.
    @Test
    void whileEntriesWaitToBeApplied_anInstallBringsNoConfiguration(@TempDir Path root)
            throws Exception {
        try (var follower = new SlowFollower(root)) {
            follower.diskIsReady();
            var member = follower.asked(true);
            var members = RaftConfigurationProto.newBuilder().addAllPeers(follower.peers(0, 1, 2));
            var install = follower.install(1, 3).toBuilder();
            install.setLastRaftConfigurationLogEntryProto(
                    follower.configuration(1, 3, 9, members.build()).getEntries(0));
            synchronized (follower.applyLock()) {
                for (int index = 0; index < 3; index++) {
                    var entry = follower.entry(1, 3, index).toBuilder().setLeaderCommit(index);
                    var _ = member.append(entry.build()).get();
                }

                assertThatThrownBy(() -> member.install(install.build()))
                        .hasMessageContaining("still applies");
            }
        }
    }

    /// Ratis would drop the pending entries, and their sender would wait for a reply for ever.
    @Test
    void whileEntriesAreOnTheirWayToTheDisk_nothingIsInstalled(@TempDir Path root)
            throws Exception {
        try (var follower = new SlowFollower(root)) {
            var member = follower.asked(true);
            var entry = member.append(follower.entry(1, 3, 0));

            assertThatThrownBy(() -> member.install(follower.install(2, 4)))
                    .hasMessageContaining("not on disk yet");

            follower.diskIsReady();
            Await.until("the entry is answered", entry::isDone);
        }
    }
}
