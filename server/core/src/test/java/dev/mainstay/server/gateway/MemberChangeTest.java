package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Changes that a leader may have made before it could confirm them.
class MemberChangeTest {

    private static final Member OLD = member("n1", 1);
    private static final Member NEW = member("n4", 4);

    /// The errors that successive attempts get; after the last one they succeed.
    private final Deque<Kind> answers = new ArrayDeque<>();

    private static Member member(String name, long number) {
        return new Member(new MemberId(name, number), "h:1", "h:2", "h:3", "h:4");
    }

    private void make(@Nullable Member add, @Nullable Member remove, Kind... refusals)
            throws Exception {
        answers.addAll(Arrays.asList(refusals));
        new MemberChange(add, remove == null ? null : remove.id(), List.of(OLD))
                .run(left -> answer(), Duration.ofSeconds(20));
    }

    private void answer() throws LogOperationException {
        var refusal = answers.poll();
        if (refusal != null) {
            throw new LogOperationException(refusal, "refused");
        }
    }

    private void assertRefused(
            Kind kind, @Nullable Member add, @Nullable Member remove, Kind... refusals) {
        assertThatThrownBy(() -> make(add, remove, refusals))
                .isInstanceOfSatisfying(
                        LogOperationException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    @Test
    void whoDoesNotLead_isNotTheLastOneAsked() throws Exception {
        make(null, OLD, Kind.NOT_LEADER, Kind.NOT_LEADER);

        assertThat(answers).isEmpty();
    }

    @Test
    void aMemberThatIsGoneAtTheSecondAttempt_wasRemoved() throws Exception {
        make(null, OLD, Kind.NOT_LEADER, Kind.NO_SUCH_MEMBER);
    }

    @Test
    void aMemberThatIsThereAtTheSecondAttempt_wasAdded() throws Exception {
        make(NEW, null, Kind.NOT_LEADER, Kind.ALREADY_A_MEMBER);
        make(NEW, OLD, Kind.NOT_LEADER, Kind.ALREADY_A_MEMBER);
    }

    @Test
    void atTheFirstAttempt_thatIsAnError() {
        assertRefused(Kind.NO_SUCH_MEMBER, null, OLD, Kind.NO_SUCH_MEMBER);
        assertRefused(Kind.ALREADY_A_MEMBER, NEW, null, Kind.ALREADY_A_MEMBER);
    }

    @Test
    void whatWasNothingToChangeFromTheBeginning_isAnErrorAlsoLater() {
        assertRefused(Kind.NO_SUCH_MEMBER, null, NEW, Kind.NOT_LEADER, Kind.NO_SUCH_MEMBER);
        assertRefused(Kind.ALREADY_A_MEMBER, OLD, null, Kind.NOT_LEADER, Kind.ALREADY_A_MEMBER);
    }

    @Test
    void aPlaceThatSomebodyElseEmptied_isNotTaken() {
        assertRefused(Kind.NO_SUCH_MEMBER, NEW, OLD, Kind.NOT_LEADER, Kind.NO_SUCH_MEMBER);
    }
}
