package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.PreparableStmt.IntoClause;
import dev.mainstay.sql.ast.PreparableStmt.OnCommitAction;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableElement.LikeOption;
import dev.mainstay.sql.ast.TableElement.PartitionBoundSpec;
import dev.mainstay.sql.ast.TableElement.TableLikeClause;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.CreateStmt;
import dev.mainstay.sql.ast.TableStmt.CreateTableAsStmt;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.kind.Persistence;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses all forms of CREATE TABLE, and CREATE MATERIALIZED VIEW.
final class CreateTableParser {

    private CreateTableParser() {}

    /// Parses CREATE TABLE, starting at TABLE.
    static Statement create(Tokens t, Persistence persistence) {
        t.expect(TABLE);
        var ifNotExists = NameParser.ifNotExists(t);
        var table = NameParser.relation(t).withPersistence(persistence);
        if (t.accept(OF)) {
            var location = t.location();
            var type =
                    new TypeName(NameParser.any(t), false, false, List.of(), List.of(), location);
            var elements = t.is(LPAREN) ? elements(t, true) : List.<TableElement>of();
            return finish(t, table, elements, List.of(), null, type, ifNotExists);
        }
        if (t.accept(PARTITION)) {
            t.expect(OF);
            var parent = NameParser.relation(t);
            var elements = t.is(LPAREN) ? elements(t, true) : List.<TableElement>of();
            var bound = PartitionParser.bound(t);
            return finish(t, table, elements, List.of(parent), bound, null, ifNotExists);
        }
        if (isAs(t)) {
            return createAs(t, table, ifNotExists);
        }
        var elements = elements(t, false);
        List<RangeVar> parents =
                t.accept(INHERITS) ? t.inParentheses(() -> NameParser.relation(t)) : List.of();
        return finish(t, table, elements, parents, null, null, ifNotExists);
    }

    /// Returns true if the tokens after the table's name continue a CREATE TABLE AS.
    private static boolean isAs(Tokens t) {
        return switch (t.peek()) {
            case AS, USING, WITH, WITHOUT, ON, TABLESPACE -> true;
            case LPAREN -> t.peek(1).isColumnName() && (t.peek(2) == COMMA || t.peek(2) == RPAREN);
            default -> false;
        };
    }

    private static List<TableElement> elements(Tokens t, boolean isTyped) {
        t.expect(LPAREN);
        var elements = new ArrayList<TableElement>();
        if (!isTyped && t.accept(RPAREN)) {
            return elements;
        }
        do {
            if (ConstraintParser.isTableConstraint(t)) {
                elements.add(ConstraintParser.ofTable(t));
            } else if (!isTyped && t.is(LIKE)) {
                elements.add(like(t));
            } else {
                elements.add(isTyped ? ColumnParser.typed(t) : ColumnParser.read(t));
            }
        } while (t.accept(COMMA));
        t.expect(RPAREN);
        return elements;
    }

    private static TableLikeClause like(Tokens t) {
        t.skip();
        var table = NameParser.relation(t);
        var options = EnumSet.noneOf(LikeOption.class);
        while (t.is(INCLUDING) || t.is(EXCLUDING)) {
            var isIncluded = t.is(INCLUDING);
            t.skip();
            var some =
                    switch (t.peek()) {
                        case COMMENTS -> EnumSet.of(LikeOption.COMMENTS);
                        case COMPRESSION -> EnumSet.of(LikeOption.COMPRESSION);
                        case CONSTRAINTS -> EnumSet.of(LikeOption.CONSTRAINTS);
                        case DEFAULTS -> EnumSet.of(LikeOption.DEFAULTS);
                        case GENERATED -> EnumSet.of(LikeOption.GENERATED);
                        case IDENTITY -> EnumSet.of(LikeOption.IDENTITY);
                        case INDEXES -> EnumSet.of(LikeOption.INDEXES);
                        case STATISTICS -> EnumSet.of(LikeOption.STATISTICS);
                        case STORAGE -> EnumSet.of(LikeOption.STORAGE);
                        case ALL -> EnumSet.allOf(LikeOption.class);
                        default -> throw t.syntaxError();
                    };
            t.skip();
            if (isIncluded) {
                options.addAll(some);
            } else {
                options.removeAll(some);
            }
        }
        return new TableLikeClause(table, options);
    }

    private static CreateStmt finish(
            Tokens t,
            RangeVar table,
            List<TableElement> elements,
            List<RangeVar> parents,
            @Nullable PartitionBoundSpec bound,
            @Nullable TypeName type,
            boolean ifNotExists) {
        var partitioning = t.is(PARTITION) ? PartitionParser.specification(t) : null;
        DefinitionParser.skipTableMethod(t);
        var options = options(t);
        var onCommit = DefinitionParser.onCommit(t);
        DefinitionParser.skipTablespace(t);
        return new CreateStmt(
                table,
                elements,
                parents,
                bound,
                partitioning,
                type,
                options,
                onCommit,
                ifNotExists);
    }

    private static List<DefElem> options(Tokens t) {
        if (t.accept(WITHOUT)) {
            t.expect(OIDS);
            return List.of();
        }
        return t.accept(WITH) ? DefinitionParser.storage(t) : List.of();
    }

    private static Statement createAs(Tokens t, RangeVar table, boolean ifNotExists) {
        var columns = NameParser.optionalColumns(t);
        DefinitionParser.skipTableMethod(t);
        var options = options(t);
        var onCommit = DefinitionParser.onCommit(t);
        DefinitionParser.skipTablespace(t);
        t.expect(AS);
        var query = t.is(EXECUTE) ? PrepareParser.execute(t) : SelectParser.read(t);
        var into = new IntoClause(table, columns, options, onCommit, !withData(t));
        return new CreateTableAsStmt(query, into, ObjectType.TABLE, false, ifNotExists);
    }

    /// Parses an optional WITH [NO] DATA. Returns false for NO DATA.
    static boolean withData(Tokens t) {
        if (!t.accept(WITH)) {
            return true;
        }
        var isWithout = t.accept(NO);
        t.expect(DATA);
        return !isWithout;
    }

    /// Parses CREATE MATERIALIZED VIEW, starting at MATERIALIZED.
    static Statement createMaterialized(Tokens t, Persistence persistence) {
        t.expect(MATERIALIZED, VIEW);
        var ifNotExists = NameParser.ifNotExists(t);
        var view = NameParser.relation(t).withPersistence(persistence);
        var columns = NameParser.optionalColumns(t);
        DefinitionParser.skipTableMethod(t);
        var options = t.accept(WITH) ? DefinitionParser.storage(t) : List.<DefElem>of();
        DefinitionParser.skipTablespace(t);
        t.expect(AS);
        var query = SelectParser.read(t);
        var into = new IntoClause(view, columns, options, OnCommitAction.NOOP, !withData(t));
        return new CreateTableAsStmt(query, into, ObjectType.MATVIEW, false, ifNotExists);
    }
}
