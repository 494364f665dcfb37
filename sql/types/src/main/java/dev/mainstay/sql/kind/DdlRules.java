package dev.mainstay.sql.kind;

/// The PostgreSQL version whose meaning a DDL statement has, for the few statements that are valid
/// in 15 and mean something else later. What such a statement stores then holds for every session.
public enum DdlRules {
    /// The default of a cluster that release 0.5 or older has founded: most statements mean what
    /// they do in PostgreSQL 15, but loosen nothing that was stored under newer rules.
    AUTO,
    V15,
    V17,
    V18;

    public static final String SETTING = "ha.ddl_rules";

    /// Returns the rules that a value of [#SETTING] stands for.
    public static DdlRules of(String setting) {
        return setting.equals("auto") ? AUTO : valueOf("V" + setting);
    }

    public boolean isAtLeast(DdlRules other) {
        return compareTo(other) >= 0;
    }
}
