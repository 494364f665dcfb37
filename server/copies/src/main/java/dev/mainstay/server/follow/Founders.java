package dev.mainstay.server.follow;

import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.statemachine.mvcc.ReadView;

/// The nodes of the standby cluster that was promoted last, under the ids that they had as a
/// standby. The promotion's entry stores them in a replicated setting. A standby node that finds
/// itself there stops pulling, and becomes a member of the new Raft group.
public final class Founders {

    public static final String SETTING = "site.founders";

    private Founders() {}

    public static Membership of(ReadView view) {
        return MembershipText.parse(SettingCache.text(view, SETTING));
    }
}
