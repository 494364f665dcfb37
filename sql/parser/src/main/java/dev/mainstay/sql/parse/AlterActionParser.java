package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.AlterTableCmd.AddColumn;
import dev.mainstay.sql.ast.AlterTableCmd.AddConstraint;
import dev.mainstay.sql.ast.AlterTableCmd.AddIdentity;
import dev.mainstay.sql.ast.AlterTableCmd.AddInherit;
import dev.mainstay.sql.ast.AlterTableCmd.AlterColumnType;
import dev.mainstay.sql.ast.AlterTableCmd.ChangeOwner;
import dev.mainstay.sql.ast.AlterTableCmd.ClusterOn;
import dev.mainstay.sql.ast.AlterTableCmd.ColumnDefault;
import dev.mainstay.sql.ast.AlterTableCmd.ColumnOptions;
import dev.mainstay.sql.ast.AlterTableCmd.DropColumn;
import dev.mainstay.sql.ast.AlterTableCmd.DropConstraint;
import dev.mainstay.sql.ast.AlterTableCmd.DropExpression;
import dev.mainstay.sql.ast.AlterTableCmd.DropIdentity;
import dev.mainstay.sql.ast.AlterTableCmd.DropInherit;
import dev.mainstay.sql.ast.AlterTableCmd.DropNotNull;
import dev.mainstay.sql.ast.AlterTableCmd.DropOids;
import dev.mainstay.sql.ast.AlterTableCmd.GenericOptions;
import dev.mainstay.sql.ast.AlterTableCmd.OfType;
import dev.mainstay.sql.ast.AlterTableCmd.RelOptions;
import dev.mainstay.sql.ast.AlterTableCmd.ReplicaIdentity;
import dev.mainstay.sql.ast.AlterTableCmd.RowSecurity;
import dev.mainstay.sql.ast.AlterTableCmd.SetAccessMethod;
import dev.mainstay.sql.ast.AlterTableCmd.SetCompression;
import dev.mainstay.sql.ast.AlterTableCmd.SetIdentity;
import dev.mainstay.sql.ast.AlterTableCmd.SetLogged;
import dev.mainstay.sql.ast.AlterTableCmd.SetNotNull;
import dev.mainstay.sql.ast.AlterTableCmd.SetStatistics;
import dev.mainstay.sql.ast.AlterTableCmd.SetStorage;
import dev.mainstay.sql.ast.AlterTableCmd.SetTableSpace;
import dev.mainstay.sql.ast.AlterTableCmd.SwitchTrigger;
import dev.mainstay.sql.ast.AlterTableCmd.ValidateConstraint;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Parses one action of ALTER TABLE.
final class AlterActionParser {

    private AlterActionParser() {}

    static AlterTableCmd read(Tokens t) {
        return switch (t.peek()) {
            case ADD -> add(t);
            case DROP -> drop(t);
            case ALTER -> alter(t);
            case SET -> set(t);
            case RESET -> {
                t.skip();
                yield new RelOptions(DefinitionParser.storage(t), true);
            }
            case OWNER -> {
                t.skip();
                t.expect(TO);
                yield new ChangeOwner(NameParser.role(t));
            }
            case VALIDATE -> {
                t.skip();
                t.expect(CONSTRAINT);
                yield new ValidateConstraint(NameParser.column(t));
            }
            case CLUSTER -> {
                t.skip();
                t.expect(ON);
                yield new ClusterOn(NameParser.column(t));
            }
            case INHERIT -> {
                t.skip();
                yield new AddInherit(NameParser.relation(t));
            }
            case OF -> {
                t.skip();
                var location = t.location();
                var name = NameParser.any(t);
                yield new OfType(new TypeName(name, false, false, List.of(), List.of(), location));
            }
            case NOT -> {
                t.skip();
                t.expect(OF);
                yield new OfType(null);
            }
            case REPLICA -> replicaIdentity(t);
            case ENABLE, DISABLE, FORCE -> switched(t);
            case NO -> {
                if (t.peek(1) == FORCE) {
                    yield switched(t);
                }
                t.skip();
                t.expect(INHERIT);
                yield new DropInherit(NameParser.relation(t));
            }
            case OPTIONS -> {
                ColumnParser.skipGenericOptions(t);
                yield new GenericOptions(null);
            }
            default -> throw t.syntaxError();
        };
    }

    private static AlterTableCmd add(Tokens t) {
        t.skip();
        if (ConstraintParser.isTableConstraint(t)) {
            var constraint = ConstraintParser.ofTable(t);
            return constraint.contype() == ConstrType.NOTNULL
                    ? new AlterTableCmd.AddNotNull(constraint)
                    : new AddConstraint(constraint);
        }
        t.accept(COLUMN);
        var ifNotExists = NameParser.ifNotExists(t);
        return new AddColumn(ColumnParser.read(t), ifNotExists);
    }

    private static AlterTableCmd drop(Tokens t) {
        t.skip();
        var isConstraint = t.accept(CONSTRAINT);
        if (!isConstraint) {
            t.accept(COLUMN);
        }
        var ifExists = NameParser.ifExists(t);
        var name = NameParser.column(t);
        var behavior = NameParser.behavior(t);
        return isConstraint
                ? new DropConstraint(name, behavior, ifExists)
                : new DropColumn(name, behavior, ifExists);
    }

    private static AlterTableCmd alter(Tokens t) {
        t.skip();
        if (t.accept(CONSTRAINT)) {
            var name = NameParser.column(t);
            boolean isNoInherit = t.accept(NO, INHERIT);
            if (isNoInherit || t.accept(INHERIT)) {
                return new AlterTableCmd.AlterInheritance(name, isNoInherit);
            }
            return ConstraintParser.altered(t, name);
        }
        t.accept(COLUMN);
        if (t.is(ICONST)) {
            var location = t.location();
            var number = TypeNameParser.integer(t);
            t.expect(SET, STATISTICS);
            var value = statisticsTarget(t);
            if (number < 1 || number > Short.MAX_VALUE) {
                throw SqlErrors.invalidParameter("column number must be in range from 1 to 32767")
                        .at(location + 1);
            }
            return new SetStatistics(null, number, value);
        }
        var name = NameParser.column(t);
        return switch (t.peek()) {
            case SET -> setOfColumn(t, name);
            case DROP -> dropOfColumn(t, name);
            case TYPE -> type(t, name);
            case ADD -> {
                var location = t.location();
                t.skip();
                t.expect(GENERATED);
                var when = ConstraintParser.generatedWhen(t);
                t.expect(AS, IDENTITY);
                yield new AddIdentity(name, ConstraintParser.identity(t, null, when, location));
            }
            case RESTART -> new SetIdentity(name, identityOptions(t));
            case RESET -> {
                t.skip();
                yield new ColumnOptions(name, DefinitionParser.storage(t), true);
            }
            case OPTIONS -> {
                ColumnParser.skipGenericOptions(t);
                yield new GenericOptions(name);
            }
            default -> throw t.syntaxError();
        };
    }

    private static AlterTableCmd dropOfColumn(Tokens t, String name) {
        t.skip();
        if (t.accept(DEFAULT)) {
            return new ColumnDefault(name, null);
        }
        if (t.accept(NOT)) {
            t.expect(NULL);
            return new DropNotNull(name);
        }
        if (t.accept(EXPRESSION)) {
            return new DropExpression(name, NameParser.ifExists(t));
        }
        t.expect(IDENTITY);
        return new DropIdentity(name, NameParser.ifExists(t));
    }

    private static AlterTableCmd setOfColumn(Tokens t, String name) {
        return switch (t.peek(1)) {
            case DEFAULT -> {
                t.skip(2);
                yield new ColumnDefault(name, ExpressionParser.any(t));
            }
            case NOT -> {
                t.skip(2);
                t.expect(NULL);
                yield new SetNotNull(name);
            }
            case EXPRESSION -> {
                t.skip(2);
                t.expect(AS, LPAREN);
                var value = ExpressionParser.any(t);
                t.expect(RPAREN);
                yield new AlterTableCmd.SetExpression(name, value);
            }
            case STATISTICS -> {
                t.skip(2);
                yield new SetStatistics(name, 0, statisticsTarget(t));
            }
            case STORAGE -> {
                t.skip(2);
                yield new SetStorage(name, ColumnParser.storage(t));
            }
            case COMPRESSION -> {
                t.skip(2);
                yield new SetCompression(name, t.is(DEFAULT) ? t.take() : NameParser.column(t));
            }
            case DATA -> {
                t.skip(2);
                yield type(t, name);
            }
            case LPAREN -> {
                t.skip();
                yield new ColumnOptions(name, DefinitionParser.storage(t), false);
            }
            default -> new SetIdentity(name, identityOptions(t));
        };
    }

    private static AlterTableCmd type(Tokens t, String name) {
        t.expect(TYPE);
        var location = t.location();
        var type = TypeNameParser.read(t);
        var collation = DefinitionParser.collation(t);
        var using = t.accept(USING) ? ExpressionParser.any(t) : null;
        var column = new ColumnDef(name, type, null, null, using, collation, List.of(), location);
        return new AlterColumnType(name, column, DropBehavior.RESTRICT);
    }

    private static List<DefElem> identityOptions(Tokens t) {
        var options = new ArrayList<DefElem>();
        do {
            var location = t.location();
            if (t.is(RESTART)) {
                options.add(sequenceOption(t));
                continue;
            }
            t.expect(SET);
            if (t.accept(GENERATED)) {
                var when = String.valueOf(ConstraintParser.generatedWhen(t).letter());
                options.add(DefinitionParser.option("generated", when, location));
                continue;
            }
            var option = sequenceOption(t);
            switch (option.defname()) {
                case "as", "restart", "owned_by" ->
                        throw Tokens.error(
                                "sequence option \"" + option.defname() + "\" not supported here",
                                location);
                default -> options.add(option);
            }
        } while (t.is(SET) || t.is(RESTART));
        return options;
    }

    private static DefElem sequenceOption(Tokens t) {
        var option = DefinitionParser.sequenceOption(t);
        if (option == null) {
            throw t.syntaxError();
        }
        return option;
    }

    private static AlterTableCmd set(Tokens t) {
        t.skip();
        return switch (t.peek()) {
            case LPAREN -> new RelOptions(DefinitionParser.storage(t), false);
            case LOGGED, UNLOGGED -> new SetLogged(t.take().equals("logged"));
            case TABLESPACE -> {
                t.skip();
                yield new SetTableSpace(DefinitionParser.tablespace(t));
            }
            case ACCESS -> {
                t.skip();
                t.expect(METHOD);
                yield new SetAccessMethod(
                        t.accept(DEFAULT) ? "heap" : DefinitionParser.tableMethod(t));
            }
            default -> {
                t.expect(WITHOUT);
                if (t.accept(OIDS)) {
                    yield new DropOids();
                }
                t.expect(CLUSTER);
                yield new ClusterOn(null);
            }
        };
    }

    private static AlterTableCmd replicaIdentity(Tokens t) {
        t.skip();
        t.expect(IDENTITY);
        if (t.accept(USING)) {
            t.expect(INDEX);
            return new ReplicaIdentity(ReplicaIdentityKind.INDEX, NameParser.column(t));
        }
        if (!t.is(NOTHING) && !t.is(FULL) && !t.is(DEFAULT)) {
            throw t.syntaxError();
        }
        return new ReplicaIdentity(
                ReplicaIdentityKind.valueOf(t.take().toUpperCase(Locale.ROOT)), null);
    }

    /// Parses ENABLE, DISABLE and FORCE, for triggers, rules and row security.
    private static AlterTableCmd switched(Tokens t) {
        var what = new StringBuilder(t.take());
        while (t.is(ALWAYS) || t.is(REPLICA) || t.is(FORCE)) {
            what.append(' ').append(t.take());
        }
        if (t.accept(ROW)) {
            t.expect(LEVEL, SECURITY);
            return new RowSecurity(upper(what));
        }
        var isTrigger = t.is(TRIGGER);
        if (!isTrigger && !t.is(RULE)) {
            throw t.syntaxError();
        }
        what.append(' ').append(t.take());
        if (isTrigger && (t.is(ALL) || t.is(USER))) {
            return new SwitchTrigger(upper(what.append(' ').append(t.take())), null);
        }
        return new SwitchTrigger(upper(what), NameParser.column(t));
    }

    private static String upper(CharSequence words) {
        return words.toString().toUpperCase(Locale.ROOT);
    }

    /// Parses an action on an attribute of a composite type.
    static AlterTableCmd attribute(Tokens t) {
        var word = t.peek();
        t.skip();
        t.expect(ATTRIBUTE);
        if (word == DROP) {
            var ifExists = NameParser.ifExists(t);
            var name = NameParser.column(t);
            return new DropColumn(name, NameParser.behavior(t), ifExists);
        }
        if (word == ADD) {
            var column = DefinitionParser.plainColumn(t);
            NameParser.behavior(t);
            return new AddColumn(column, false);
        }
        var location = t.location();
        var name = NameParser.column(t);
        if (t.accept(SET)) {
            t.expect(DATA);
        }
        t.expect(TYPE);
        var type = TypeNameParser.read(t);
        var collation = DefinitionParser.collation(t);
        var column = new ColumnDef(name, type, null, null, null, collation, List.of(), location);
        return new AlterColumnType(name, column, NameParser.behavior(t));
    }

    private static int statisticsTarget(Tokens t) {
        return t.accept(DEFAULT) ? -1 : DefinitionParser.signedInteger(t);
    }
}
