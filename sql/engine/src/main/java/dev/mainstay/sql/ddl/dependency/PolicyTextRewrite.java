package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The conditions of a table's policies, analyzed before a rename or a change of columns so that
/// they can be written again afterwards.
final class PolicyTextRewrite {

    private final int oid;

    /// The analyzed conditions, by their old text.
    private final Map<String, Expr> conditions = new HashMap<>();

    PolicyTextRewrite(Relation table, Analyzer analyzer) {
        oid = table.oid();
        for (var policy : table.rowSecurity().policies()) {
            for (var sql : policy.conditions()) {
                conditions.put(
                        sql,
                        Objects.requireNonNull(analyzer.readPolicyCondition(sql, table).where));
            }
        }
    }

    void write(DdlStatement ddl, Deparser deparser) {
        var table = ddl.view().relation(oid);
        if (table == null) {
            return;
        }
        var draft = new RelationDraft(table);
        for (var policy : table.rowSecurity().policies()) {
            draft.rowSecurity =
                    draft.rowSecurity.with(
                            policy.withConditions(
                                    text(policy.using(), table, deparser),
                                    text(policy.check(), table, deparser)));
        }
        if (!draft.rowSecurity.equals(table.rowSecurity())) {
            // The SQL keeps its meaning, so readers and writers need not wait.
            ddl.locks.lock(table, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
            ddl.put(draft.build());
        }
    }

    private @Nullable String text(@Nullable String old, Relation table, Deparser deparser) {
        var condition = conditions.get(old);
        return condition == null ? old : deparser.expression(condition, table);
    }
}
