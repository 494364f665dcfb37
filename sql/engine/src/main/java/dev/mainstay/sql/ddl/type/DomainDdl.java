package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.AlterDomainStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateDomainStmt;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.catalog.UserType.Check;
import dev.mainstay.sql.ddl.ColumnTypes;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.StoredText;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.system.TypeStorage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER DOMAIN.
public final class DomainDdl {

    private final DdlStatement ddl;

    public DomainDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreateDomainStmt statement) {
        var name = statement.domainname().getLast();
        int namespace = ddl.creationNamespace(statement.domainname());
        new TypeDdl(ddl).checkFree(namespace, name);
        var written = statement.typeName();
        var base = TypeResolver.resolve(written, ddl.view());
        var known = ddl.view().type(base.type());
        if (known != null && known.kind() == TypeKind.PSEUDO) {
            throw SqlErrors.typeMismatch(
                    "\""
                            + new StoredSqlWriter(ddl).typeName(base.type())
                            + "\" is not a valid base type for a domain");
        }
        new ColumnTypes(ddl, 0).check(name, base.type());
        ddl.permissions().checkUsage(base.type());
        int collation = TypeStorage.of(base.type(), ddl.view()).collation();
        var collate = statement.collClause();
        if (collate != null) {
            collation =
                    ColumnTypes.collation(
                            ddl, base.type(), collate.collname(), collate.location() + 1);
        }
        var declared = new Declared();
        for (var constraint : statement.constraints()) {
            readConstraint(declared, constraint, name, namespace, base);
        }
        var parent = ddl.view().userType(base.type());
        if (declared.defaultText == null && parent != null) {
            declared.defaultText = parent.defaultText();
        }
        int array = ddl.newOid();
        store(
                new UserType(
                        ddl.newOid(),
                        namespace,
                        name,
                        TypeKind.DOMAIN,
                        ddl.owner(),
                        array,
                        List.of(),
                        base.type(),
                        base.typmod(),
                        written.arrayBounds().size(),
                        collation,
                        declared.isNotNull,
                        declared.defaultText,
                        declared.checks,
                        List.of(),
                        declared.notNull));
    }

    /// Stores a domain that has a new default or check, with the objects that their SQL names.
    private void store(UserType domain) {
        var references = new ArrayList<Reference>();
        for (var text : StoredText.of(domain)) {
            boolean isCheck = text.place().part().catalog() == BuiltInObjects.CLASS_CONSTRAINT;
            for (var value : text.analyze(ddl.analyzer()).expressions()) {
                references.addAll(
                        new StoredSqlWriter.Stored(text.sql(), value, ddl.view())
                                .references(isCheck ? text.place().part().object() : 0, 0));
            }
        }
        ddl.put(domain.withReferences(references));
    }

    /// The constraints of a domain definition.
    private static final class Declared {
        boolean isNotNull;
        NotNull notNull = NotNull.PLAIN;
        @Nullable String defaultText;
        final List<Check> checks = new ArrayList<>();
    }

    private void readConstraint(
            Declared declared,
            Constraint constraint,
            String name,
            int namespace,
            TypeResolver.Resolved base) {
        if (!constraint.attributes().isEnforced()) {
            throw SqlErrors.invalidObject(
                    "specifying constraint enforceability not supported for domains");
        }
        switch (constraint.contype()) {
            case NOTNULL -> {
                declared.isNotNull = true;
                declared.notNull = notNull(constraint.conname());
            }
            case NULL -> {
                if (declared.isNotNull) {
                    throw SqlErrors.syntax("conflicting NULL/NOT NULL constraints");
                }
            }
            case DEFAULT -> {
                if (declared.defaultText != null) {
                    throw SqlErrors.syntax("multiple default expressions");
                }
                declared.defaultText = defaultOf(constraint, name, base.type(), base.typmod());
            }
            case CHECK ->
                    declared.checks.add(check(constraint, name, namespace, base, declared.checks));
            case PRIMARY -> throw impossible("primary key");
            case UNIQUE -> throw impossible("unique");
            case EXCLUSION -> throw impossible("exclusion");
            case FOREIGN -> throw impossible("foreign key");
            case IDENTITY, GENERATED ->
                    throw SqlErrors.notSupported("specifying GENERATED not supported for domains");
        }
    }

    private static NotNull notNull(@Nullable String name) {
        return name != null ? NotNull.PLAIN.withName(name) : NotNull.PLAIN;
    }

    /// Refuses a name for the NOT NULL constraint that a check of the domain has.
    public static void checkFree(UserType domain, @Nullable String name) {
        if (domain.checks().stream().anyMatch(check -> check.name().equals(name))) {
            throw SqlErrors.duplicateObject(
                    "constraint \"%s\" for domain \"%s\" already exists"
                            .formatted(name, domain.name()));
        }
    }

    private static SqlException impossible(String kind) {
        return SqlErrors.syntax(kind + " constraints not possible for domains");
    }

    private @Nullable String defaultOf(Constraint constraint, String name, int type, int typmod) {
        var written = constraint.rawExpr();
        if (written == null) {
            return null;
        }
        var column = Column.of(1, name, type).withTypmod(typmod);
        var value = new StoredSqlWriter(ddl).value(written, column, null);
        boolean isNull =
                value.expression() instanceof Expr.Const constant && constant.value() == null;
        return isNull ? null : value.text();
    }

    private Check check(
            Constraint constraint,
            String domain,
            int namespace,
            TypeResolver.Resolved base,
            List<Check> others) {
        var written = constraint.rawExpr();
        if (written == null) {
            throw new IllegalStateException("CHECK without an expression");
        }
        var value = value(base.type(), base.typmod());
        var condition = new StoredSqlWriter(ddl).condition(written, value, DdlExpressionKind.CHECK);
        var text = ddl.deparser().expression(named(condition.expression()), null);
        var names = others.stream().map(Check::name).toList();
        var given = constraint.conname();
        if (given != null && names.contains(given)) {
            throw SqlErrors.duplicateObject(
                    "constraint \"%s\" for domain \"%s\" already exists".formatted(given, domain));
        }
        var name =
                given == null
                        ? new GeneratedNames(ddl)
                                .constraint(domain, null, "check", namespace, names)
                        : given;
        return new Check(ddl.newOid(), name, text, !constraint.attributes().skipValidation());
    }

    /// Returns a relation whose only column is VALUE, against which checks are analyzed.
    private static Relation value(int type, int typmod) {
        var draft = new RelationDraft(0, 0, "", RelationKind.COMPOSITE_TYPE, 0);
        var column = Column.of(1, "value", type).withTypmod(typmod);
        draft.columns.add(column);
        return draft.build();
    }

    /// Replaces the column VALUE by [Expr.CaseValue].
    private static Expr named(Expr expression) {
        return expression instanceof Expr.Var column
                ? new Expr.CaseValue(column.type(), column.typmod(), true)
                : ExprTree.map(expression, DomainDdl::named);
    }

    public void alter(AlterDomainStmt statement) {
        var name = String.join(".", statement.typeName());
        var domain = new TypeDdl(ddl).get(statement.typeName());
        if (domain == null || domain.kind() != TypeKind.DOMAIN) {
            throw domain == null
                    ? ObjectErrors.noType(name)
                    : ObjectErrors.wrongKind(name, "a domain");
        }
        ddl.permissions().checkOwner(domain);
        ddl.locks.lockForChange(domain);
        var checks = new ArrayList<>(domain.checks());
        switch (statement.subtype()) {
            case SET_DEFAULT -> {
                var written = statement.def();
                var text = written == null ? null : defaultOf(written, domain);
                var changed = domain.withDomainRules(domain.isNotNull(), text, checks);
                if (text == null) {
                    ddl.put(changed);
                } else {
                    store(changed);
                }
            }
            case DROP_NOT_NULL ->
                    ddl.put(domain.withDomainRules(false, domain.defaultText(), checks));
            case SET_NOT_NULL -> {
                new DomainValidation(ddl, domain).checkNotNull();
                if (!domain.isNotNull()) {
                    checkFree(domain, statement.name());
                    ddl.put(domain.withIsNotNull(true).withNotNull(notNull(statement.name())));
                }
            }
            case ADD_CONSTRAINT -> add(statement, domain, checks);
            case DROP_CONSTRAINT -> remove(statement, domain, checks);
            case VALIDATE_CONSTRAINT -> validate(statement, domain, checks);
        }
    }

    private @Nullable String defaultOf(Expression written, UserType domain) {
        var column = Column.of(1, domain.name(), domain.base()).withTypmod(domain.baseTypmod());
        return new StoredSqlWriter(ddl).value(written, column, null).text();
    }

    private void add(AlterDomainStmt statement, UserType domain, List<Check> checks) {
        var constraint = statement.constraint();
        if (constraint == null) {
            throw new IllegalStateException("ADD without a constraint");
        }
        if (!constraint.attributes().isEnforced()) {
            throw SqlErrors.notSupported("CHECK constraints cannot be marked NOT ENFORCED");
        }
        var base = new TypeResolver.Resolved(domain.base(), domain.baseTypmod());
        var check = check(constraint, domain.name(), domain.namespace(), base, checks);
        if (check.isValidated()) {
            new DomainValidation(ddl, domain).check(check);
        }
        checks.add(check);
        store(domain.withDomainChecks(checks));
    }

    private void remove(AlterDomainStmt statement, UserType domain, List<Check> checks) {
        var name = String.valueOf(statement.name());
        if (NotNullConstraint.named(NotNullConstraint.of(domain), name) != null) {
            ddl.put(domain.withDomainRules(false, domain.defaultText(), checks));
            return;
        }
        if (!checks.removeIf(check -> check.name().equals(name))) {
            var message =
                    "constraint \"%s\" of domain \"%s\" does not exist"
                            .formatted(name, domain.name());
            if (!statement.missingOk()) {
                throw SqlErrors.undefinedObject(message);
            }
            ddl.notice(message + ", skipping");
            return;
        }
        ddl.put(domain.withDomainChecks(checks));
    }

    private void validate(AlterDomainStmt statement, UserType domain, List<Check> checks) {
        var name = String.valueOf(statement.name());
        for (int i = 0; i < checks.size(); i++) {
            var check = checks.get(i);
            if (check.name().equals(name)) {
                if (!check.isValidated()) {
                    new DomainValidation(ddl, domain).check(check);
                    checks.set(i, new Check(check.oid(), name, check.expression(), true));
                    ddl.put(domain.withDomainChecks(checks));
                }
                return;
            }
        }
        throw SqlErrors.undefinedObject(
                "constraint \"%s\" of domain \"%s\" does not exist".formatted(name, domain.name()));
    }
}
