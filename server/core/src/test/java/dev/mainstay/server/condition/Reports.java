package dev.mainstay.server.condition;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.condition.FailedConnection.Port;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The reports of three voters, which a test edits. All begin healthy, and n0 leads.
final class Reports {

    static final MemberId N0 = new MemberId("n0", 10);
    static final MemberId N1 = new MemberId("n1", 11);
    static final MemberId N2 = new MemberId("n2", 12);
    static final List<MemberId> ALL = List.of(N0, N1, N2);

    private final Map<MemberId, ConditionReport.Builder> reports = new HashMap<>();

    Reports() {
        ALL.forEach(id ->
                reports.put(id, ConditionReport.newBuilder().setServing(true).setSyncMillis(2)));
        of(N0).setLeading(true);
    }

    ConditionReport.Builder of(MemberId member) {
        return Objects.requireNonNull(reports.get(member));
    }

    void kill(MemberId member) {
        reports.remove(member);
    }

    void block(Port port, MemberId to, MemberId... from) {
        for (var member : from) {
            of(member).addFailedBuilder().setMember(to.number()).setPort(port).setReason("refused");
        }
    }

    Survey survey() {
        var built = new HashMap<MemberId, ConditionReport>();
        reports.forEach((id, report) -> built.put(id, report.build()));
        return new Survey(ALL, built);
    }
}
