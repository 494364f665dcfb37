package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.CallStmt;
import dev.mainstay.sql.ast.PreparableStmt.WithClause;
import dev.mainstay.sql.ast.RoleStmt.ReassignOwnedStmt;
import dev.mainstay.sql.ast.SessionStmt.CheckPointStmt;
import dev.mainstay.sql.ast.SessionStmt.ListenStmt;
import dev.mainstay.sql.ast.SessionStmt.LoadStmt;
import dev.mainstay.sql.ast.SessionStmt.UnlistenStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt.CreateSeqStmt;
import dev.mainstay.sql.ast.TableStmt.CreateTableAsStmt;
import dev.mainstay.sql.kind.Persistence;
import org.jspecify.annotations.Nullable;

/// Parses one statement, by dispatching on its first keywords.
final class StatementParser {

    private StatementParser() {}

    static Statement read(Tokens t) {
        return switch (t.peek()) {
            case SELECT, VALUES, TABLE, LPAREN, INSERT, UPDATE, DELETE, MERGE, WITH ->
                    preparable(t);
            case BEGIN, START, COMMIT, END, ROLLBACK, ABORT, SAVEPOINT, RELEASE ->
                    TransactionParser.read(t);
            case PREPARE ->
                    t.peek(1) == TRANSACTION && t.peek(2) == SCONST
                            ? TransactionParser.read(t)
                            : PrepareParser.prepare(t);
            case EXECUTE -> PrepareParser.execute(t);
            case DEALLOCATE -> PrepareParser.deallocate(t);
            case DECLARE -> PrepareParser.declare(t);
            case FETCH, MOVE -> PrepareParser.fetch(t);
            case CLOSE -> PrepareParser.close(t);
            case SET ->
                    t.peek(1) == CONSTRAINTS && t.peek(2) != TO && t.peek(2) != EQUALS
                            ? MaintenanceParser.constraints(t)
                            : SettingParser.set(t);
            case RESET -> SettingParser.reset(t);
            case SHOW -> SettingParser.show(t);
            case CREATE -> create(t);
            case ALTER -> AlterParser.read(t);
            case DROP -> ObjectParser.drop(t);
            case COMMENT -> ObjectParser.comment(t);
            case GRANT -> GrantParser.grant(t);
            case REVOKE -> GrantParser.revoke(t);
            default -> other(t);
        };
    }

    private static Statement other(Tokens t) {
        return switch (t.peek()) {
            case COPY -> CopyParser.read(t);
            case EXPLAIN -> MaintenanceParser.explain(t);
            case VACUUM, ANALYZE, ANALYSE -> MaintenanceParser.vacuum(t);
            case TRUNCATE -> MaintenanceParser.truncate(t);
            case LOCK -> MaintenanceParser.lock(t);
            case REINDEX -> MaintenanceParser.reindex(t);
            case CLUSTER -> MaintenanceParser.cluster(t);
            case REFRESH -> MaintenanceParser.refresh(t);
            case DO -> RoutineParser.block(t);
            case CALL -> {
                t.skip();
                var location = t.location();
                yield new CallStmt(
                        FunctionCallParser.application(t, NameParser.function(t), location));
            }
            case NOTIFY -> MaintenanceParser.notify(t);
            case LISTEN -> {
                t.skip();
                yield new ListenStmt(NameParser.column(t));
            }
            case UNLISTEN -> {
                t.skip();
                yield new UnlistenStmt(t.accept(STAR) ? null : NameParser.column(t));
            }
            case DISCARD -> MaintenanceParser.discard(t);
            case CHECKPOINT -> {
                t.skip();
                yield new CheckPointStmt();
            }
            case REASSIGN -> {
                t.skip();
                t.expect(OWNED, BY);
                var roles = NameParser.roles(t);
                t.expect(TO);
                yield new ReassignOwnedStmt(roles, NameParser.role(t));
            }
            case LOAD -> {
                t.skip();
                yield new LoadStmt(t.expect(SCONST));
            }
            case SECURITY -> {
                t.skip();
                t.expect(LABEL);
                yield UnsupportedParser.rest(t, "SECURITY LABEL");
            }
            case IMPORT -> {
                t.skip();
                t.expect(FOREIGN, SCHEMA);
                yield UnsupportedParser.rest(t, "IMPORT FOREIGN SCHEMA");
            }
            case IDENT -> MaintenanceParser.waitFor(t);
            default -> throw t.syntaxError();
        };
    }

    /// Parses SELECT, INSERT, UPDATE, DELETE or MERGE, with an optional WITH.
    static PreparableStmt preparable(Tokens t) {
        if (!t.is(WITH)) {
            return preparable(t, null);
        }
        var with = CteParser.with(t);
        return preparable(t, with);
    }

    private static PreparableStmt preparable(Tokens t, @Nullable WithClause with) {
        return switch (t.peek()) {
            case INSERT -> DmlParser.insert(t, with);
            case UPDATE -> DmlParser.update(t, with);
            case DELETE -> DmlParser.delete(t, with);
            case MERGE -> DmlParser.merge(t, with);
            case SELECT, VALUES, TABLE, LPAREN -> {
                var query = SelectParser.readAfterWith(t);
                yield with == null ? query : SelectOptionParser.add(query, with);
            }
            default -> throw t.syntaxError();
        };
    }

    /// Parses the statement after EXPLAIN.
    static Statement explainable(Tokens t) {
        return switch (t.peek()) {
            case SELECT, VALUES, TABLE, LPAREN, INSERT, UPDATE, DELETE, MERGE, WITH ->
                    preparable(t);
            case DECLARE -> PrepareParser.declare(t);
            case EXECUTE -> PrepareParser.execute(t);
            case REFRESH -> MaintenanceParser.refresh(t);
            case CREATE -> {
                var from = t.location();
                var statement = create(t);
                if (statement instanceof CreateTableAsStmt) {
                    yield statement;
                }
                throw Tokens.error("syntax error", from);
            }
            default -> throw t.syntaxError();
        };
    }

    private static Statement create(Tokens t) {
        t.expect(CREATE);
        var from = t.index();
        var isReplacing = t.accept(OR, REPLACE);
        var persistence = DefinitionParser.persistence(t);
        if (persistence == Persistence.PERMANENT
                && (t.accept(TEMP) || t.accept(TEMPORARY) || t.accept(UNLOGGED))) {
            throw t.syntaxError();
        }
        var isPlain = !isReplacing && persistence == Persistence.PERMANENT;
        switch (t.peek()) {
            case VIEW, RECURSIVE -> {
                return ViewParser.create(t, persistence, isReplacing);
            }
            case TABLE -> {
                if (!isReplacing) {
                    return CreateTableParser.create(t, persistence);
                }
                throw t.syntaxError();
            }
            case MATERIALIZED -> {
                if (!isReplacing && persistence != Persistence.TEMPORARY) {
                    return CreateTableParser.createMaterialized(t, persistence);
                }
                throw t.syntaxError();
            }
            case SEQUENCE -> {
                if (!isReplacing) {
                    return sequence(t, persistence);
                }
                throw t.syntaxError();
            }
            case FUNCTION, PROCEDURE, AGGREGATE -> {
                if (persistence == Persistence.PERMANENT) {
                    return t.is(AGGREGATE)
                            ? OperatorParser.aggregate(t, isReplacing)
                            : RoutineParser.create(t, isReplacing);
                }
                throw t.syntaxError();
            }
            default -> {}
        }
        if (TriggerParser.isStart(t) && persistence == Persistence.PERMANENT) {
            return TriggerParser.create(t, isReplacing);
        }
        if (isPlain) {
            var statement = createPlain(t);
            if (statement != null) {
                return statement;
            }
        } else if (persistence != Persistence.PERMANENT) {
            throw t.syntaxError();
        }
        t.rewind(from);
        return UnsupportedParser.read(t, "CREATE");
    }

    private static @Nullable Statement createPlain(Tokens t) {
        return switch (t.peek()) {
            case UNIQUE, INDEX -> IndexParser.create(t);
            case SCHEMA -> DatabaseParser.createSchema(t);
            case TYPE -> TypeParser.create(t);
            case DOMAIN -> TypeParser.createDomain(t);
            case ROLE, GROUP -> RoleParser.create(t);
            case USER -> t.peek(1) == MAPPING ? null : RoleParser.create(t);
            case POLICY -> PolicyParser.create(t);
            case TEXT -> TextSearchParser.create(t);
            case PUBLICATION -> PublicationParser.create(t);
            case SUBSCRIPTION -> SubscriptionParser.create(t);
            case DATABASE -> DatabaseParser.create(t);
            case COLLATION -> DatabaseParser.createCollation(t);
            case EXTENSION -> DatabaseParser.createExtension(t);
            case CAST -> OperatorParser.cast(t);
            case STATISTICS -> StatisticsParser.create(t);
            case OPERATOR ->
                    (t.peek(1) == Token.CLASS || t.peek(1) == Token.FAMILY)
                                    && t.peek(2) != Token.DOT
                            ? null
                            : OperatorParser.operator(t);
            default -> null;
        };
    }

    private static CreateSeqStmt sequence(Tokens t, Persistence persistence) {
        t.skip();
        var ifNotExists = NameParser.ifNotExists(t);
        var name = NameParser.relation(t).withPersistence(persistence);
        return new CreateSeqStmt(name, DefinitionParser.sequence(t), ifNotExists);
    }
}
