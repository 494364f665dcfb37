package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.TableElement.Attributes;
import dev.mainstay.sql.catalog.Relation.Constraint;
import dev.mainstay.sql.catalog.Relation.ForeignKey;
import dev.mainstay.sql.kind.ConstraintKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a constraint, for the statement that creates or changes it.
final class ConstraintDraft {

    final int oid;
    String name;
    final ConstraintKind kind;
    List<Integer> columns = List.of();
    int index;
    @Nullable String expression;
    @Nullable ForeignKey foreign;
    boolean isDeferrable;
    boolean isDeferred;
    boolean isValidated = true;
    boolean isNoInherit = true;

    ConstraintDraft(int oid, String name, ConstraintKind kind) {
        this.oid = oid;
        this.name = name;
        this.kind = kind;
    }

    ConstraintDraft(Constraint constraint) {
        oid = constraint.oid();
        name = constraint.name();
        kind = constraint.kind();
        columns = constraint.columns();
        index = constraint.index();
        expression = constraint.expression();
        foreign = constraint.foreign();
        isDeferrable = constraint.isDeferrable();
        isDeferred = constraint.isDeferred();
        isValidated = constraint.isValidated();
        isNoInherit = constraint.isNoInherit();
    }

    ConstraintDraft with(Attributes attributes) {
        isDeferrable = attributes.deferrable();
        isDeferred = attributes.initdeferred();
        isValidated = !attributes.skipValidation();
        return this;
    }

    Constraint build() {
        return new Constraint(
                oid,
                name,
                kind,
                List.copyOf(columns),
                index,
                expression,
                foreign,
                isDeferrable,
                isDeferred,
                isValidated,
                isNoInherit);
    }

    static Constraint named(Constraint constraint, String name) {
        var draft = new ConstraintDraft(constraint);
        draft.name = name;
        return draft.build();
    }

    static Constraint withExpression(Constraint constraint, String expression) {
        var draft = new ConstraintDraft(constraint);
        draft.expression = expression;
        return draft.build();
    }
}
