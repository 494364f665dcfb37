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
import org.jspecify.annotations.Nullable;

/// Statements, by the words that they begin with.
final class Statements {

    private Statements() {}

    static Statement read(Tokens t) {
        return switch (t.peek()) {
            case SELECT, VALUES, TABLE, LPAREN, INSERT, UPDATE, DELETE, MERGE, WITH ->
                    preparable(t);
            case BEGIN, START, COMMIT, END, ROLLBACK, ABORT, SAVEPOINT, RELEASE ->
                    Transactions.read(t);
            case PREPARE ->
                    t.peek(1) == TRANSACTION && t.peek(2) == SCONST
                            ? Transactions.read(t)
                            : Prepared.prepare(t);
            case EXECUTE -> Prepared.execute(t);
            case DEALLOCATE -> Prepared.deallocate(t);
            case DECLARE -> Prepared.declare(t);
            case FETCH, MOVE -> Prepared.fetch(t);
            case CLOSE -> Prepared.close(t);
            case SET ->
                    t.peek(1) == CONSTRAINTS && t.peek(2) != TO && t.peek(2) != EQUALS
                            ? Maintenance.constraints(t)
                            : Settings.set(t);
            case RESET -> Settings.reset(t);
            case SHOW -> Settings.show(t);
            case CREATE -> create(t);
            case ALTER -> Alterations.read(t);
            case DROP -> Objects.drop(t);
            case COMMENT -> Objects.comment(t);
            case GRANT -> Grants.grant(t);
            case REVOKE -> Grants.revoke(t);
            default -> other(t);
        };
    }

    private static Statement other(Tokens t) {
        return switch (t.peek()) {
            case COPY -> Copies.read(t);
            case EXPLAIN -> Maintenance.explain(t);
            case VACUUM, ANALYZE, ANALYSE -> Maintenance.vacuum(t);
            case TRUNCATE -> Maintenance.truncate(t);
            case LOCK -> Maintenance.lock(t);
            case REINDEX -> Maintenance.reindex(t);
            case CLUSTER -> Maintenance.cluster(t);
            case REFRESH -> Maintenance.refresh(t);
            case DO -> Routines.block(t);
            case CALL -> {
                t.skip();
                var location = t.location();
                yield new CallStmt(Functions.application(t, Names.function(t), location));
            }
            case NOTIFY -> Maintenance.notify(t);
            case LISTEN -> {
                t.skip();
                yield new ListenStmt(Names.column(t));
            }
            case UNLISTEN -> {
                t.skip();
                yield new UnlistenStmt(t.accept(STAR) ? null : Names.column(t));
            }
            case DISCARD -> Maintenance.discard(t);
            case CHECKPOINT -> {
                t.skip();
                yield new CheckPointStmt();
            }
            case REASSIGN -> {
                t.skip();
                t.expect(OWNED, BY);
                var roles = Names.roles(t);
                t.expect(TO);
                yield new ReassignOwnedStmt(roles, Names.role(t));
            }
            case LOAD -> {
                t.skip();
                yield new LoadStmt(t.expect(SCONST));
            }
            case SECURITY -> {
                t.skip();
                t.expect(LABEL);
                yield Unsupported.rest(t, "SECURITY LABEL");
            }
            case IMPORT -> {
                t.skip();
                t.expect(FOREIGN, SCHEMA);
                yield Unsupported.rest(t, "IMPORT FOREIGN SCHEMA");
            }
            case IDENT -> Maintenance.waitFor(t);
            default -> throw t.syntaxError();
        };
    }

    /// A query or a change of rows.
    static PreparableStmt preparable(Tokens t) {
        if (!t.is(WITH)) {
            return preparable(t, null);
        }
        var with = CommonTables.with(t);
        return preparable(t, with);
    }

    private static PreparableStmt preparable(Tokens t, @Nullable WithClause with) {
        return switch (t.peek()) {
            case INSERT -> Mutations.insert(t, with);
            case UPDATE -> Mutations.update(t, with);
            case DELETE -> Mutations.delete(t, with);
            case MERGE -> Mutations.merge(t, with);
            case SELECT, VALUES, TABLE, LPAREN -> {
                var query = Selects.withoutTables(t);
                yield with == null ? query : Options.add(query, with);
            }
            default -> throw t.syntaxError();
        };
    }

    /// What EXPLAIN can explain.
    static Statement explainable(Tokens t) {
        return switch (t.peek()) {
            case SELECT, VALUES, TABLE, LPAREN, INSERT, UPDATE, DELETE, MERGE, WITH ->
                    preparable(t);
            case DECLARE -> Prepared.declare(t);
            case EXECUTE -> Prepared.execute(t);
            case REFRESH -> Maintenance.refresh(t);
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
        var persistence = Definitions.persistence(t);
        if (persistence == 'p' && (t.accept(TEMP) || t.accept(TEMPORARY) || t.accept(UNLOGGED))) {
            throw t.syntaxError();
        }
        var isPlain = !isReplacing && persistence == 'p';
        switch (t.peek()) {
            case VIEW, RECURSIVE -> {
                return Views.create(t, persistence, isReplacing);
            }
            case TABLE -> {
                if (!isReplacing) {
                    return Tables.create(t, persistence);
                }
                throw t.syntaxError();
            }
            case MATERIALIZED -> {
                if (!isReplacing && persistence != 't') {
                    return Tables.createMaterialized(t, persistence);
                }
                throw t.syntaxError();
            }
            case SEQUENCE -> {
                if (!isReplacing) {
                    return sequence(t, persistence);
                }
                throw t.syntaxError();
            }
            case FUNCTION, PROCEDURE -> {
                if (persistence == 'p') {
                    return Routines.create(t, isReplacing);
                }
                throw t.syntaxError();
            }
            default -> {}
        }
        if (Triggers.isOne(t) && persistence == 'p') {
            return Triggers.create(t, isReplacing);
        }
        if (isPlain) {
            var statement = createPlain(t);
            if (statement != null) {
                return statement;
            }
        } else if (persistence != 'p') {
            throw t.syntaxError();
        }
        t.rewind(from);
        return Unsupported.read(t, "CREATE");
    }

    private static @Nullable Statement createPlain(Tokens t) {
        return switch (t.peek()) {
            case UNIQUE, INDEX -> Indexes.create(t);
            case SCHEMA -> Databases.createSchema(t);
            case TYPE -> Types.create(t);
            case DOMAIN -> Types.createDomain(t);
            case ROLE, GROUP -> Roles.create(t);
            case USER -> t.peek(1) == MAPPING ? null : Roles.create(t);
            case DATABASE -> Databases.create(t);
            case EXTENSION -> Databases.createExtension(t);
            default -> null;
        };
    }

    private static CreateSeqStmt sequence(Tokens t, char persistence) {
        t.skip();
        var ifNotExists = Names.ifNotExists(t);
        var name = Names.relation(t).withPersistence(persistence);
        return new CreateSeqStmt(name, Definitions.sequence(t), ifNotExists);
    }
}
