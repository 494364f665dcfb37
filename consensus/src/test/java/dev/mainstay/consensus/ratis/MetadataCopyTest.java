package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a full disk does to the files that Ratis replaces.
class MetadataCopyTest {

    private static final MemberId ID = new MemberId("n1", 7);
    private static final Member SELF = new Member(ID, "h:5432", "h:5433", "h:5434", "h:5435");

    @TempDir Path directory;

    private Identity identity() throws Exception {
        new Bootstrap(ID, 9, List.of(SELF)).write(directory);
        var identity = Identity.claim(directory);
        Files.createDirectories(identity.logDirectory().resolve("current"));
        return identity;
    }

    private static Path file(Identity identity, String name) {
        return identity.logDirectory().resolve("current").resolve(name);
    }

    private static byte[] configuration(long index) {
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build()
                .toByteArray();
    }

    @ParameterizedTest(name = "left: {0}")
    @ValueSource(strings = {"", "term=", "term=14", "votedFor=n1\nterm=1", "term=13\nvotedFor="})
    void aVoteThatWasCutOff_isWhatWasAnsweredLast(String left) throws Exception {
        var identity = identity();
        var meta = file(identity, "raft-meta");
        Files.writeString(meta, "#\n#date\nterm=13\nvotedFor=n2\n");
        MetadataCopy.vote(identity).save();
        Files.writeString(meta, left);

        MetadataCopy.vote(identity).restore();

        assertThat(meta).content().isEqualToIgnoringNewLines("term=13\nvotedFor=n2");
    }

    /// A loss of power can take back the rename of Ratis' file.
    @ParameterizedTest(name = "anticipated {0}, given {1}")
    @CsvSource({"n3, n3, n3", "n3, n2, n2", "n3, '', n3"})
    void aVoteThatWasSent_replacesTheAnticipatedOne(String anticipated, String given, String kept)
            throws Exception {
        var identity = identity();
        var meta = file(identity, "raft-meta");
        Files.writeString(meta, "term=13\nvotedFor=a-long-name\n");
        var vote = MetadataCopy.vote(identity);
        vote.save();

        vote.anticipate(14, anticipated);
        Files.writeString(meta, "term=14\nvotedFor=" + given);
        vote.save();
        vote.anticipate(14, "a-later-candidate");

        Files.writeString(meta, "term=13\nvotedFor=a-long-name\n");
        MetadataCopy.vote(identity).restore();
        assertThat(meta).content().isEqualToIgnoringNewLines("term=14\nvotedFor=" + kept);
    }

    @Test
    void aConfigurationThatWasApplied_counts_whateverTheFileSaysByThen() throws Exception {
        var identity = identity();
        var file = file(identity, "raft-meta.conf");
        Files.write(file, configuration(11));

        MetadataCopy.configuration(identity).save(configuration(12));

        MetadataCopy.configuration(identity).restore();
        assertThat(file).hasBinaryContent(configuration(12));
    }

    @ParameterizedTest(name = "term {0}, vote {1}")
    @CsvSource({"13, n2", "14, ''", "14, n3", "130, n2"})
    void aVoteThatIsWhole_stays(long term, String votedFor) throws Exception {
        var identity = identity();
        var meta = file(identity, "raft-meta");
        Files.writeString(meta, "term=13\nvotedFor=n2\n");
        MetadataCopy.vote(identity).save();
        var whole = "votedFor=%s\nterm=%d\n".formatted(votedFor, term);
        Files.writeString(meta, whole);

        MetadataCopy.vote(identity).restore();

        assertThat(meta).hasContent(whole);
    }

    @Test
    void aVoteThatIsDamagedBeforeItIsAnswered_isNotKept() throws Exception {
        var identity = identity();
        var meta = file(identity, "raft-meta");
        Files.writeString(meta, "term=13\nvotedFor=n2\n");
        var vote = MetadataCopy.vote(identity);
        vote.save();
        Files.writeString(meta, "");

        assertThatThrownBy(vote::save)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("raft-meta is damaged");

        vote.restore();
        assertThat(meta).content().isEqualToIgnoringNewLines("term=13\nvotedFor=n2");
    }

    @Test
    void aConfigurationThatWasCutOff_isTheOneBefore() throws Exception {
        var identity = identity();
        var conf = file(identity, "raft-meta.conf");
        Files.write(conf, configuration(5));
        MetadataCopy.configuration(identity).save();
        Files.write(conf, new byte[0]);

        MetadataCopy.configuration(identity).restore();

        assertThat(conf).hasBinaryContent(configuration(5));
    }

    @Test
    void theFirstConfiguration_thatWasCutOff_isLeftToTheLog() throws Exception {
        var identity = identity();
        var conf = file(identity, "raft-meta.conf");
        Files.write(conf, new byte[0]);

        MetadataCopy.configuration(identity).restore();

        assertThat(conf).doesNotExist();
    }

    @Test
    void aNewerConfiguration_stays() throws Exception {
        var identity = identity();
        var conf = file(identity, "raft-meta.conf");
        Files.write(conf, configuration(5));
        MetadataCopy.configuration(identity).save();
        Files.write(conf, configuration(6));

        MetadataCopy.configuration(identity).restore();

        assertThat(conf).hasBinaryContent(configuration(6));
    }

    @Test
    void aMemberWhoseFilesWereEmptiedByAFullDisk_comesBack() throws Exception {
        try (var group = LocalGroup.started(directory, 3)) {
            var leader = group.awaitLeader();
            leader.commit("a");
            var follower = group.followersOf(leader).getFirst();
            follower.stop();
            try (var files = Files.walk(follower.directory())) {
                for (var file : files.filter(MetadataCopyTest::isRatisOwn).toList()) {
                    Files.write(file, new byte[0]);
                }
            }

            follower.start();

            leader.commit("b");
            Await.until("it goes on", () -> follower.machine().has("b"));
        }
    }

    /// The member has acknowledged entries of a term that it could not store, so it must not vote
    /// in that term.
    @ParameterizedTest
    @ValueSource(strings = {"", "term=0\nvotedFor=n1\n"})
    void aVote_isNotOlderThanTheLog(String left) throws Exception {
        try (var group = LocalGroup.started(directory, 1)) {
            var node = group.awaitLeader();
            node.commit("a");
            long term = node.log().status().term();
            node.stop();
            var identity = Identity.claim(node.directory());
            Files.writeString(node.directory().resolve("vote"), "term=0\nvotedFor=n1\n");
            Files.writeString(file(identity, "raft-meta"), left);

            MetadataCopy.vote(identity).restore();

            assertThat(file(identity, "raft-meta"))
                    .hasContent("term=%d\nvotedFor=\n".formatted(term));
        }
    }

    @Test
    void aConfigurationThatIsGone_isTheLastOne() throws Exception {
        var identity = identity();
        var conf = file(identity, "raft-meta.conf");
        Files.write(conf, configuration(5));
        MetadataCopy.configuration(identity).save();
        Files.delete(conf);

        MetadataCopy.configuration(identity).restore();

        assertThat(conf).hasBinaryContent(configuration(5));
    }

    private static boolean isRatisOwn(Path file) {
        return file.endsWith("raft-meta") || file.endsWith("raft-meta.conf");
    }

    @Test
    void theStatus_waitsForNoWriterOfTheLog() throws Exception {
        try (var group = LocalGroup.started(directory, 1)) {
            var log = group.awaitLeader().log();
            var entries = Objects.requireNonNull(log.current()).division().getRaftLog();
            try (var _ = ((RaftLogBase) entries).writeLock()) {
                var status = CompletableFuture.supplyAsync(log::status);
                Await.until("the status is read", status::isDone);
                assertThat(status.get().isLeader()).isTrue();
            }
        }
    }

    /// Asking for the status of a member that is stopping gives an answer, not an error.
    @Test
    void aClosedLog_stillSaysHowTheMemberStands() throws Exception {
        try (var group = LocalGroup.started(directory, 1)) {
            var leader = group.awaitLeader();
            leader.commit("a");
            var log = leader.log();
            var last = log.lastIndex();
            var server = Objects.requireNonNull(log.current());

            server.close();

            assertThat(server.lastIndex()).isEqualTo(last.value());
            assertThat(server.status(-1).isLeader()).isFalse();
        }
    }
}
