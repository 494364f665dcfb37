package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.TableElement.Attributes;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Constraint.ForeignKey;
import dev.mainstay.sql.kind.ConstraintKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a constraint, for the statement that creates or changes it.
public final class ConstraintDraft {

    public final int oid;
    String name;
    final ConstraintKind kind;
    public List<Integer> columns = List.of();
    public int index;
    public @Nullable String expression;
    public @Nullable ForeignKey foreign;
    public boolean isDeferrable;
    public boolean isDeferred;
    public boolean isValidated = true;
    public boolean isNoInherit = true;

    public ConstraintDraft(int oid, String name, ConstraintKind kind) {
        this.oid = oid;
        this.name = name;
        this.kind = kind;
    }

    public ConstraintDraft(Constraint constraint) {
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

    public ConstraintDraft with(Attributes attributes) {
        isDeferrable = attributes.deferrable();
        isDeferred = attributes.initdeferred();
        isValidated = !attributes.skipValidation();
        return this;
    }

    public Constraint build() {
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

    public static Constraint named(Constraint constraint, String name) {
        var draft = new ConstraintDraft(constraint);
        draft.name = name;
        return draft.build();
    }

    public static Constraint withExpression(Constraint constraint, String expression) {
        var draft = new ConstraintDraft(constraint);
        draft.expression = expression;
        return draft.build();
    }
}
