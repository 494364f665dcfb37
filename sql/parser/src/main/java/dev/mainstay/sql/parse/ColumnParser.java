package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.Constraint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses column definitions, in CREATE TABLE, ALTER TABLE and CREATE DOMAIN.
final class ColumnParser {

    /// The collation and the constraints after a column's type.
    record Qualifiers(@Nullable CollateClause collation, List<Constraint> constraints) {}

    private ColumnParser() {}

    static ColumnDef read(Tokens t) {
        var location = t.location();
        var name = NameParser.column(t);
        var type = TypeNameParser.read(t);
        var storage = t.accept(STORAGE) ? storage(t) : null;
        String compression = null;
        if (t.accept(COMPRESSION)) {
            compression = t.is(DEFAULT) ? t.take() : NameParser.column(t);
        }
        if (t.is(OPTIONS)) {
            skipGenericOptions(t);
        }
        var rest = qualifiers(t, name);
        return new ColumnDef(
                name, type, storage, compression, null, rest.collation, rest.constraints, location);
    }

    static String storage(Tokens t) {
        return t.is(DEFAULT) ? t.take() : NameParser.column(t);
    }

    /// `name [WITH OPTIONS] constraints`, for a table of a composite type and for a partition.
    static ColumnDef typed(Tokens t) {
        var location = t.location();
        var name = NameParser.column(t);
        if (t.accept(WITH)) {
            t.expect(OPTIONS);
        }
        var rest = qualifiers(t, name);
        return new ColumnDef(
                name, null, null, null, null, rest.collation, rest.constraints, location);
    }

    /// Skips `OPTIONS (name 'value', …)`. In ALTER, each option may begin with ADD, SET or DROP.
    static void skipGenericOptions(Tokens t) {
        t.expect(OPTIONS, LPAREN);
        do {
            var isAction = (t.is(ADD) || t.is(SET) || t.is(DROP)) && t.peek(1).isWord();
            var isDropped = isAction && t.is(DROP);
            if (isAction) {
                t.skip();
            }
            NameParser.label(t);
            if (!isDropped) {
                t.expect(SCONST);
            }
        } while (t.accept(COMMA));
        t.expect(RPAREN);
    }

    /// @param column null for a domain
    static Qualifiers qualifiers(Tokens t, @Nullable String column) {
        CollateClause collation = null;
        var constraints = new ArrayList<Constraint>();
        var attributes = new ConstraintAttributes();
        while (true) {
            if (t.is(COLLATE)) {
                if (collation != null) {
                    throw Tokens.error("multiple COLLATE clauses not allowed", t.location());
                }
                collation = DefinitionParser.collation(t);
            } else if (!attributes.read(t, constraints)) {
                var constraint = ConstraintParser.ofColumn(t, column);
                if (constraint == null) {
                    return new Qualifiers(collation, constraints);
                }
                constraints.add(constraint);
                attributes = new ConstraintAttributes();
            }
        }
    }
}
