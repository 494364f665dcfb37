package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.AlterTableCmd.AlterConstraint;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.TableElement.Attributes;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TableElement.Exclusion;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Parses constraints of columns, tables and domains.
final class ConstraintParser {

    /// Which attributes a kind of constraint can have.
    private record Allowed(String kind, boolean deferrable, boolean notValid, boolean noInherit) {
        boolean enforcement() {
            return kind.equals("CHECK") || kind.equals("FOREIGN KEY");
        }
    }

    private static final Allowed OF_CHECK = new Allowed("CHECK", false, true, true);
    private static final Allowed OF_NOT_NULL = new Allowed("NOT NULL", false, true, true);
    private static final Allowed OF_UNIQUE = new Allowed("UNIQUE", true, false, false);
    private static final Allowed OF_PRIMARY = new Allowed("PRIMARY KEY", true, false, false);
    private static final Allowed OF_EXCLUDE = new Allowed("EXCLUDE", true, false, false);
    private static final Allowed OF_FOREIGN = new Allowed("FOREIGN KEY", true, true, false);
    private static final Allowed OF_TRIGGER = new Allowed("TRIGGER", true, false, false);
    private static final Allowed OF_ALTER = new Allowed("FOREIGN KEY", true, true, false);

    private ConstraintParser() {}

    /// Returns true if a table constraint begins at the current token.
    static boolean isTableConstraint(Tokens t) {
        return switch (t.peek()) {
            case CONSTRAINT, CHECK, UNIQUE, PRIMARY, FOREIGN -> true;
            case NOT -> t.peek(1) == NULL;
            case EXCLUDE -> t.peek(1) == LPAREN || t.peek(1) == USING;
            default -> false;
        };
    }

    /// Parses a table constraint.
    static Constraint ofTable(Tokens t) {
        var location = t.location();
        var name = DefinitionParser.name(t, CONSTRAINT);
        var word = t.peek();
        t.skip();
        return switch (word) {
            case CHECK -> {
                var check = expression(t, ConstrType.CHECK, name, location);
                yield check.withAttributes(attributes(t, OF_CHECK));
            }
            case NOT -> {
                t.expect(NULL);
                var column = NameParser.column(t);
                yield notNull(name, column, attributes(t, OF_NOT_NULL), location);
            }
            case UNIQUE -> key(t, ConstrType.UNIQUE, name, location);
            case PRIMARY -> {
                t.expect(KEY);
                yield key(t, ConstrType.PRIMARY, name, location);
            }
            case EXCLUDE -> exclusion(t, name, location);
            case FOREIGN -> {
                t.expect(KEY);
                var columns = ForeignKeyParser.columns(t);
                t.expect(REFERENCES);
                yield foreign(t, name, columns, location).withAttributes(attributes(t, OF_FOREIGN));
            }
            default -> {
                t.rewind(t.index() - 1);
                throw t.syntaxError();
            }
        };
    }

    private static Constraint notNull(
            @Nullable String name, String column, Attributes attributes, int location) {
        return plain(ConstrType.NOTNULL, name, null, location)
                .withKeys(List.of(column))
                .withAttributes(attributes);
    }

    private static Constraint plain(
            ConstrType type, @Nullable String name, @Nullable Expression value, int location) {
        return new Constraint(
                type,
                name,
                value,
                IdentityKind.NONE,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                false,
                false,
                null,
                Attributes.NONE,
                location);
    }

    private static Constraint expression(
            Tokens t, ConstrType type, @Nullable String name, int location) {
        return plain(type, name, ExpressionParser.inParentheses(t), location);
    }

    static boolean nullsNotDistinct(Tokens t) {
        if (!t.accept(NULLS)) {
            return false;
        }
        var isNot = t.accept(NOT);
        t.expect(DISTINCT);
        return isNot;
    }

    private static Constraint key(Tokens t, ConstrType type, @Nullable String name, int location) {
        var allowed = type == ConstrType.UNIQUE ? OF_UNIQUE : OF_PRIMARY;
        if (t.accept(USING)) {
            t.expect(INDEX);
            var index = NameParser.column(t);
            return plain(type, name, null, location)
                    .withIndexname(index)
                    .withAttributes(attributes(t, allowed));
        }
        var isNotDistinct = type == ConstrType.UNIQUE && nullsNotDistinct(t);
        t.expect(LPAREN);
        var columns = NameParser.list(t);
        var isTemporal = t.accept(WITHOUT, OVERLAPS);
        t.expect(RPAREN);
        return index(t, type, name, columns, List.of(), null, isNotDistinct, allowed, location)
                .withWithoutOverlaps(isTemporal);
    }

    /// Parses the clauses that all constraints with an index share, starting at INCLUDE.
    private static Constraint index(
            Tokens t,
            ConstrType type,
            @Nullable String name,
            List<String> columns,
            List<Exclusion> exclusions,
            @Nullable String method,
            boolean isNotDistinct,
            @Nullable Allowed allowed,
            int location) {
        var including =
                allowed != null && t.accept(INCLUDE)
                        ? NameParser.inParentheses(t)
                        : List.<String>of();
        var options = t.accept(WITH) ? DefinitionParser.list(t) : List.<DefElem>of();
        String space = null;
        if (t.accept(USING)) {
            t.expect(INDEX, TABLESPACE);
            space = DefinitionParser.tablespace(t);
        }
        var where =
                type == ConstrType.EXCLUSION && t.accept(WHERE)
                        ? ExpressionParser.inParentheses(t)
                        : null;
        return new Constraint(
                type,
                name,
                null,
                IdentityKind.NONE,
                columns,
                including,
                exclusions,
                options,
                null,
                space,
                method,
                where,
                isNotDistinct,
                false,
                null,
                allowed == null ? Attributes.NONE : attributes(t, allowed),
                location);
    }

    private static Constraint exclusion(Tokens t, @Nullable String name, int location) {
        var method = DefinitionParser.name(t, USING);
        var items =
                t.inParentheses(() -> {
                    var element = IndexParser.element(t);
                    t.expect(WITH);
                    return new Exclusion(
                            element,
                            t.is(OPERATOR, LPAREN)
                                    ? NameParser.qualifiedOperator(t)
                                    : NameParser.operator(t));
                });
        return index(
                t,
                ConstrType.EXCLUSION,
                name,
                List.of(),
                items,
                method,
                false,
                OF_EXCLUDE,
                location);
    }

    private static Constraint foreign(
            Tokens t, @Nullable String name, ForeignKeyParser.Columns columns, int location) {
        return plain(ConstrType.FOREIGN, name, null, location)
                .withFk(ForeignKeyParser.read(t, columns));
    }

    /// Parses the attributes of ALTER CONSTRAINT.
    static AlterConstraint altered(Tokens t, String name) {
        int first = t.index();
        var attributes = attributes(t, OF_ALTER);
        if (attributes.skipValidation()) {
            throw Tokens.unsupported("constraints cannot be altered to be NOT VALID", -1);
        }
        // ENFORCED is the only clause that is no keyword.
        var words = IntStream.range(first, t.index()).mapToObj(t::kind).toList();
        boolean setsEnforcement = words.contains(IDENT);
        boolean setsDeferral =
                !setsEnforcement || words.contains(DEFERRABLE) || words.contains(INITIALLY);
        return new AlterConstraint(name, attributes, setsDeferral, setsEnforcement);
    }

    /// Parses the attributes of CREATE CONSTRAINT TRIGGER. Other triggers have none.
    static Attributes ofTrigger(Tokens t, boolean isConstraint) {
        return isConstraint ? attributes(t, OF_TRIGGER) : Attributes.NONE;
    }

    private static Attributes attributes(Tokens t, Allowed allowed) {
        Boolean isDeferrable = null;
        Boolean isDeferred = null;
        Boolean isEnforced = null;
        var isNotValid = false;
        var isNoInherit = false;
        while (true) {
            var location = t.location();
            var isNot = t.is(NOT) && (t.peek(1) == DEFERRABLE || t.peek(1) == VALID);
            if (isNot) {
                t.skip();
            }
            if (!isNot && ConstraintAttributes.isEnforcement(t)) {
                var isWanted = ConstraintAttributes.enforcement(t);
                refuseConflict(isEnforced != null && isEnforced != isWanted, location);
                isEnforced = isWanted;
            } else if (t.accept(DEFERRABLE)) {
                refuseConflict(isDeferrable != null && isDeferrable == isNot, location);
                isDeferrable = !isNot;
            } else if (isNot) {
                t.expect(VALID);
                isNotValid = true;
            } else if (t.accept(INITIALLY)) {
                var isLate = t.accept(DEFERRED);
                if (!isLate) {
                    t.expect(IMMEDIATE);
                }
                refuseConflict(isDeferred != null && isDeferred != isLate, location);
                isDeferred = isLate;
            } else if (t.accept(NO)) {
                t.expect(INHERIT);
                isNoInherit = true;
            } else {
                break;
            }
            if (Boolean.TRUE.equals(isDeferred) && Boolean.FALSE.equals(isDeferrable)) {
                throw Tokens.error(
                        "constraint declared INITIALLY DEFERRED must be DEFERRABLE", location);
            }
        }
        var isLate = Boolean.TRUE.equals(isDeferred);
        refuse(
                allowed,
                !allowed.deferrable && (isLate || Boolean.TRUE.equals(isDeferrable)),
                "DEFERRABLE");
        refuse(allowed, !allowed.notValid && isNotValid, "NOT VALID");
        refuse(allowed, !allowed.noInherit && isNoInherit, "NO INHERIT");
        var isOn = !Boolean.FALSE.equals(isEnforced);
        refuse(
                allowed,
                !allowed.enforcement() && isEnforced != null,
                isOn ? "ENFORCED" : "NOT ENFORCED");
        return new Attributes(
                isLate || Boolean.TRUE.equals(isDeferrable), isLate, isNoInherit, isNotValid, isOn);
    }

    private static void refuseConflict(boolean isConflict, int location) {
        if (isConflict) {
            throw Tokens.error("conflicting constraint properties", location);
        }
    }

    private static void refuse(Allowed allowed, boolean isRefused, String attribute) {
        if (isRefused) {
            throw Tokens.unsupported(
                    allowed.kind + " constraints cannot be marked " + attribute, -1);
        }
    }

    /// Parses UNIQUE or PRIMARY KEY as a column constraint.
    private static Constraint key(
            Tokens t, ConstrType type, @Nullable String name, boolean isNotDistinct, int location) {
        return index(t, type, name, List.of(), List.of(), null, isNotDistinct, null, location);
    }

    /// Parses the next column constraint. Returns null if none follows.
    ///
    /// @param column null for a domain
    static @Nullable Constraint ofColumn(Tokens t, @Nullable String column) {
        var location = t.location();
        var name = DefinitionParser.name(t, CONSTRAINT);
        return switch (t.peek()) {
            case NOT -> {
                t.skip();
                t.expect(NULL);
                yield column != null && t.accept(NO, INHERIT)
                        ? notNull(name, column, new Attributes(false, false, true, false), location)
                        : plain(ConstrType.NOTNULL, name, null, location);
            }
            case NULL -> {
                t.skip();
                yield plain(ConstrType.NULL, name, null, location);
            }
            case UNIQUE -> {
                t.skip();
                yield key(t, ConstrType.UNIQUE, name, nullsNotDistinct(t), location);
            }
            case PRIMARY -> {
                t.skip();
                t.expect(KEY);
                yield key(t, ConstrType.PRIMARY, name, false, location);
            }
            case CHECK -> {
                t.skip();
                var check = expression(t, ConstrType.CHECK, name, location);
                yield t.accept(NO, INHERIT)
                        ? check.withAttributes(new Attributes(false, false, true, false))
                        : check;
            }
            case DEFAULT -> {
                t.skip();
                yield plain(ConstrType.DEFAULT, name, ExpressionParser.restricted(t), location);
            }
            case GENERATED -> {
                t.skip();
                yield generated(t, name, location);
            }
            case REFERENCES -> {
                t.skip();
                yield foreign(t, name, ForeignKeyParser.Columns.NONE, location);
            }
            default -> {
                if (name != null) {
                    throw t.syntaxError();
                }
                yield null;
            }
        };
    }

    /// Parses ALWAYS or BY DEFAULT.
    static IdentityKind generatedWhen(Tokens t) {
        if (t.accept(ALWAYS)) {
            return IdentityKind.ALWAYS;
        }
        t.expect(BY, DEFAULT);
        return IdentityKind.BY_DEFAULT;
    }

    private static Constraint generated(Tokens t, @Nullable String name, int location) {
        var place = t.location();
        var when = generatedWhen(t);
        t.expect(AS);
        if (t.accept(IDENTITY)) {
            return identity(t, name, when, location);
        }
        var value = expression(t, ConstrType.GENERATED, name, location);
        var options = new ArrayList<DefElem>();
        if (!t.accept(STORED)) {
            var _ = JsonClauseParser.acceptWord(t, "virtual");
            options.add(DefinitionParser.option("virtual", "true", location));
        }
        if (when != IdentityKind.ALWAYS) {
            throw Tokens.error("for a generated column, GENERATED ALWAYS must be specified", place);
        }
        return value.withGeneratedWhen(when).withOptions(options);
    }

    /// Parses an identity column, starting at the options of its sequence.
    static Constraint identity(Tokens t, @Nullable String name, IdentityKind when, int location) {
        List<DefElem> options = List.of();
        if (t.accept(LPAREN)) {
            options = DefinitionParser.sequence(t);
            if (options.isEmpty()) {
                throw t.syntaxError();
            }
            t.expect(RPAREN);
        }
        return plain(ConstrType.IDENTITY, name, null, location)
                .withGeneratedWhen(when)
                .withOptions(options);
    }
}
