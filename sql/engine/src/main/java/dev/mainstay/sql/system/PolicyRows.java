package dev.mainstay.sql.system;

/// The rows of `pg_policy`.
final class PolicyRows {

    private PolicyRows() {}

    static void read(SystemScan request) {
        for (var table : request.relationsWith(3)) {
            for (var policy : table.rowSecurity().policies()) {
                request.add(
                        new SystemRowBuilder(8)
                                .oid(policy.oid())
                                .text(policy.name())
                                .oid(table.oid())
                                .letter(policy.command().letter())
                                .flag(policy.isPermissive())
                                .oidArray(policy.roles())
                                .text(policy.using())
                                .text(policy.check()));
            }
        }
    }
}
