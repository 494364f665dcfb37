package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Constant.StringValue;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt.ClusterStmt;
import dev.mainstay.sql.ast.SessionStmt.ConstraintsSetStmt;
import dev.mainstay.sql.ast.SessionStmt.DiscardMode;
import dev.mainstay.sql.ast.SessionStmt.DiscardStmt;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.ast.SessionStmt.LockStmt;
import dev.mainstay.sql.ast.SessionStmt.NotifyStmt;
import dev.mainstay.sql.ast.SessionStmt.ReindexObjectType;
import dev.mainstay.sql.ast.SessionStmt.ReindexStmt;
import dev.mainstay.sql.ast.SessionStmt.VacuumRelation;
import dev.mainstay.sql.ast.SessionStmt.VacuumStmt;
import dev.mainstay.sql.ast.SessionStmt.WaitStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.RefreshMatViewStmt;
import dev.mainstay.sql.ast.TableStmt.TruncateStmt;
import java.util.ArrayList;
import java.util.List;

/// Parses utility statements: EXPLAIN, VACUUM, ANALYZE, REINDEX, CLUSTER, LOCK, TRUNCATE, NOTIFY
/// and a few more.
final class MaintenanceParser {

    private MaintenanceParser() {}

    static ExplainStmt explain(Tokens t) {
        t.expect(EXPLAIN);
        var isList = t.is(LPAREN) && t.peek(1) != LPAREN && !SelectParser.isStart(t.peek(1));
        var options = isList ? options(t) : words(t, ANALYZE, VERBOSE);
        return new ExplainStmt(StatementParser.explainable(t), options);
    }

    /// `(name [value], …)`
    static List<DefElem> options(Tokens t) {
        return t.inParentheses(() -> {
            var location = t.location();
            var isAnalyze = t.is(ANALYZE) || t.is(ANALYSE);
            var name = isAnalyze ? "analyze" : NameParser.notReserved(t);
            if (isAnalyze) {
                t.skip();
            }
            var isNumber = t.is(ICONST) || t.is(FCONST) || t.is(PLUS) || t.is(MINUS);
            Constant value = null;
            if (isNumber) {
                value = DefinitionParser.number(t);
            } else if (!t.is(COMMA) && !t.is(RPAREN)) {
                value = new StringValue(SettingParser.word(t));
            }
            return DefinitionParser.option(name, value, location);
        });
    }

    /// Parses WAIT FOR LSN. WAIT and LSN are not keywords in PostgreSQL 15.
    static WaitStmt waitFor(Tokens t) {
        if (!(t.value().equals("wait") && t.peek(1) == FOR && t.value(2).equals("lsn"))) {
            throw t.syntaxError();
        }
        t.skip();
        t.skip();
        t.skip();
        var position = t.value();
        t.expect(SCONST);
        return new WaitStmt(position, t.accept(WITH) ? options(t) : List.of());
    }

    /// Parses options in the old syntax: each of these keywords is optional, and their order is
    /// fixed.
    private static List<DefElem> words(Tokens t, Token... words) {
        var options = new ArrayList<DefElem>();
        for (var word : words) {
            var location = t.location();
            if (t.accept(word) || (word == ANALYZE && t.accept(ANALYSE))) {
                options.add(DefinitionParser.option(word.word(), (Constant) null, location));
            }
        }
        return options;
    }

    static VacuumStmt vacuum(Tokens t) {
        var isVacuum = t.is(VACUUM);
        t.skip();
        List<DefElem> options;
        if (t.is(LPAREN)) {
            options = options(t);
        } else if (isVacuum) {
            options = words(t, FULL, FREEZE, VERBOSE, ANALYZE);
        } else {
            options = words(t, VERBOSE);
        }
        var tables = new ArrayList<VacuumRelation>();
        if (t.peek().isColumnName() || t.is(ONLY)) {
            do {
                var table = FromParser.relation(t);
                tables.add(new VacuumRelation(table, NameParser.optionalColumns(t)));
            } while (t.accept(COMMA));
        }
        return new VacuumStmt(options, tables, isVacuum);
    }

    static ReindexStmt reindex(Tokens t) {
        t.expect(REINDEX);
        var options = t.is(LPAREN) ? new ArrayList<>(options(t)) : new ArrayList<DefElem>();
        var kind =
                switch (t.peek()) {
                    case INDEX -> ReindexObjectType.INDEX;
                    case TABLE -> ReindexObjectType.TABLE;
                    case SCHEMA -> ReindexObjectType.SCHEMA;
                    case SYSTEM -> ReindexObjectType.SYSTEM;
                    case DATABASE -> ReindexObjectType.DATABASE;
                    default -> throw t.syntaxError();
                };
        t.skip();
        var location = t.location();
        if (t.accept(CONCURRENTLY)) {
            options.add(DefinitionParser.option("concurrently", (Constant) null, location));
        }
        var isRelation = kind == ReindexObjectType.INDEX || kind == ReindexObjectType.TABLE;
        if (isRelation) {
            return new ReindexStmt(kind, NameParser.relation(t), null, options);
        }
        var isNamed = kind == ReindexObjectType.SCHEMA || t.peek().isColumnName();
        return new ReindexStmt(kind, null, isNamed ? NameParser.column(t) : null, options);
    }

    static ClusterStmt cluster(Tokens t) {
        t.expect(CLUSTER);
        var options = t.is(LPAREN) ? options(t) : words(t, VERBOSE);
        if (!t.peek().isColumnName()) {
            return new ClusterStmt(null, null, options);
        }
        var location = t.location();
        var name = NameParser.any(t);
        if (t.accept(ON)) {
            return new ClusterStmt(NameParser.relation(t), name.getFirst(), options);
        }
        var index = DefinitionParser.name(t, USING);
        return new ClusterStmt(NameParser.relation(name, location), index, options);
    }

    static LockStmt lock(Tokens t) {
        t.expect(LOCK);
        t.accept(TABLE);
        var tables = tables(t);
        var mode = t.accept(IN) ? mode(t) : 8;
        return new LockStmt(tables, mode, t.accept(NOWAIT));
    }

    static List<RangeVar> tables(Tokens t) {
        return t.list(() -> FromParser.relation(t));
    }

    private static int mode(Tokens t) {
        int mode;
        if (t.accept(ACCESS)) {
            mode = t.accept(SHARE) ? 1 : 8;
            if (mode == 8) {
                t.expect(EXCLUSIVE);
            }
        } else if (t.accept(ROW)) {
            mode = t.accept(SHARE) ? 2 : 3;
            if (mode == 3) {
                t.expect(EXCLUSIVE);
            }
        } else if (t.accept(SHARE)) {
            mode = 5;
            if (t.accept(UPDATE)) {
                t.expect(EXCLUSIVE);
                mode = 4;
            } else if (t.accept(ROW)) {
                t.expect(EXCLUSIVE);
                mode = 6;
            }
        } else {
            t.expect(EXCLUSIVE);
            mode = 7;
        }
        t.expect(Token.MODE);
        return mode;
    }

    static TruncateStmt truncate(Tokens t) {
        t.expect(TRUNCATE);
        t.accept(TABLE);
        var tables = tables(t);
        var isRestart = t.accept(RESTART);
        if (isRestart || t.accept(CONTINUE)) {
            t.expect(IDENTITY);
        }
        return new TruncateStmt(tables, isRestart, NameParser.behavior(t), List.of());
    }

    static RefreshMatViewStmt refresh(Tokens t) {
        t.expect(REFRESH, MATERIALIZED);
        t.expect(VIEW);
        var isConcurrent = t.accept(CONCURRENTLY);
        var view = NameParser.relation(t);
        return new RefreshMatViewStmt(isConcurrent, !CreateTableParser.withData(t), view);
    }

    static NotifyStmt notify(Tokens t) {
        t.expect(NOTIFY);
        var channel = NameParser.column(t);
        return new NotifyStmt(channel, t.accept(COMMA) ? t.expect(SCONST) : null);
    }

    static DiscardStmt discard(Tokens t) {
        t.expect(DISCARD);
        var target =
                switch (t.peek()) {
                    case ALL -> DiscardMode.ALL;
                    case PLANS -> DiscardMode.PLANS;
                    case SEQUENCES -> DiscardMode.SEQUENCES;
                    case TEMP, TEMPORARY -> DiscardMode.TEMP;
                    default -> throw t.syntaxError();
                };
        t.skip();
        return new DiscardStmt(target);
    }

    /// Parses SET CONSTRAINTS.
    static ConstraintsSetStmt constraints(Tokens t) {
        t.expect(SET, CONSTRAINTS);
        var constraints = t.accept(ALL) ? List.<RangeVar>of() : NameParser.relations(t);
        var isDeferred = t.accept(DEFERRED);
        if (!isDeferred) {
            t.expect(IMMEDIATE);
        }
        return new ConstraintsSetStmt(constraints, isDeferred);
    }
}
