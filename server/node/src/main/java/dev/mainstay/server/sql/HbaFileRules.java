package dev.mainstay.server.sql;

import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRule.Word;
import dev.mainstay.sql.service.Cluster.HbaRuleRow;
import java.util.List;

/// Converts the rules of `pg_hba.conf` to the rows of `pg_hba_file_rules`.
final class HbaFileRules {

    private HbaFileRules() {}

    static List<HbaRuleRow> of(AccessControl access) {
        var file = access.hbaFile();
        var rules = file == null ? access.defaultSqlRules() : file.written();
        return rules.rows().stream().map(row -> toRow(row, file != null)).toList();
    }

    private static HbaRuleRow toRow(HbaRule row, boolean hasFile) {
        var file = hasFile ? row.location().file().toString() : null;
        int line = row.location().line();
        if (row.error() != null) {
            return new HbaRuleRow(
                    file, line, null, null, null, null, null, null, null, row.error());
        }
        var network = row.network();
        var options = row.certificate().options();
        return new HbaRuleRow(
                file,
                line,
                row.type(),
                texts(row.databases()),
                texts(row.users()),
                network == null ? null : network.written(),
                network == null ? null : network.netmask(),
                row.method(),
                options.isEmpty() ? null : options,
                null);
    }

    private static List<String> texts(List<Word> words) {
        return words.stream().map(Word::text).toList();
    }
}
