package dev.mainstay.sql.session.service;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt.AlterSystemStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableSetKind;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.service.MemberSettings;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Implements `ha.alter_node()` by running an ALTER SYSTEM inside the calling statement.
final class AlterNode implements MemberSettings {

    private final SessionContext context;

    AlterNode(SessionContext context) {
        this.context = context;
    }

    @Override
    public void set(String member, String setting, @Nullable String value) {
        context.modes.checkWritable("ha.alter_node()");
        context.asOf.checkPresent("ha.alter_node()");
        var name = setting + RoleSettings.ON_MEMBER + member;
        var kind = value == null ? VariableSetKind.RESET : VariableSetKind.VALUE;
        List<Expression> values =
                value == null
                        ? List.of()
                        : List.of(new Expression.AConst(new Constant.StringValue(value), -1));
        var statement =
                new AlterSystemStmt(new VariableSetStmt(kind, name, values, List.of(), false));
        var source = new StatementSource("", new RawStmt(statement, 0, 0));
        context.runNested(
                false,
                () -> {
                    context.beginStatement(true);
                    var _ = context.engine().executeDdl(source, context.work());
                });
        var change = AuditedChange.of(statement);
        if (change != null) {
            context.client.audit(change);
        }
    }
}
