package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredText;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Bindings;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the meaning of stored SQL when a statement has changed the casts or the fields of a row
/// type, or has added an overload of a function or an operator. Stored SQL qualifies its names, so
/// nothing else that is new can take part in its analysis.
///
/// Each text that may be concerned is analyzed in the catalogs before and after the statement. If
/// the [ResolvedChoices] differ, the text is written anew in a form that keeps the old ones. If
/// there is no such form, the statement fails with 2BP01.
public final class StoredMeanings {

    private final DdlStatement ddl;
    private final CatalogSnapshot before;

    /// The statement concerns the texts that contain one of these.
    private final Set<String> fragments = new HashSet<>();

    /// A text that has another meaning after the statement, and the choices that it had before.
    private record Changed(Key object, StoredText.Place place, List<Integer> choices) {}

    public StoredMeanings(DdlStatement ddl) {
        this.ddl = ddl;
        this.before = ddl.editor.original();
    }

    /// Call this at the end of the statement.
    public void keep() {
        for (var key : ddl.editor.changedKeys()) {
            var old = before.object(key);
            var now = ddl.view().object(key);
            if (old instanceof Relation was && now instanceof Relation is) {
                checkFields(was, is);
            } else {
                addFragments(old, now);
            }
        }
        if (fragments.isEmpty()) {
            return;
        }
        var rewrite = new StoredSqlRewrite(ddl, before);
        var changed = new ArrayList<Changed>();
        for (var object : before.objects()) {
            Interrupts.check();
            for (var text : StoredText.of(object)) {
                var old = isConcerned(object, text) ? analyze(text, before) : null;
                if (old != null
                        && !hasChoices(object.key(), text.place(), ResolvedChoices.of(old))) {
                    rewrite.add(object, text, old);
                    changed.add(new Changed(object.key(), text.place(), ResolvedChoices.of(old)));
                }
            }
        }
        rewrite.finish();
        refuse(
                changed.stream()
                        .filter(one -> !hasChoices(one.object, one.place, one.choices))
                        .map(Changed::place)
                        .toList());
    }

    /// Refuses to drop or change a column while a text selects it from a value of the row type.
    /// Only some of these texts list the column among their references.
    private void checkFields(Relation old, Relation now) {
        var numbers =
                old.columns().stream()
                        .filter(column -> !column.isDropped() && !isKept(column, now))
                        .map(Column::number)
                        .toList();
        if (numbers.isEmpty() || old.rowType() == 0) {
            return;
        }
        var changed = new ArrayList<StoredText.Place>();
        for (var object : before.usersOfType(old.rowType())) {
            for (var text : StoredText.of(object)) {
                var analyzed =
                        present(object.key(), text.place()) == null ? null : analyze(text, before);
                if (analyzed != null
                        && ResolvedChoices.fields(analyzed).stream()
                                .filter(field ->
                                        before.baseOid(field.row().type()) == old.rowType())
                                .anyMatch(field -> numbers.contains(field.attribute()))) {
                    changed.add(text.place());
                }
            }
        }
        refuse(changed);
    }

    private static boolean isKept(Column old, Relation relation) {
        var now = relation.column(old.number());
        return !now.isDropped() && now.type() == old.type() && now.collation() == old.collation();
    }

    private void addFragments(@Nullable CatalogObject old, @Nullable CatalogObject now) {
        if (old instanceof UserCast || (now instanceof UserCast cast && existed(cast))) {
            // An implicit cast leaves no trace in the text.
            fragments.add("");
        } else if (now instanceof Routine routine) {
            addFunction(routine.oid());
        } else if (now instanceof UserOperator operator) {
            addOperator(operator.oid());
        } else if (now instanceof Extension extension) {
            for (var member : ExtensionMembers.of(extension.oid())) {
                if (member.catalog() == BuiltInObjects.CLASS_PROCEDURE) {
                    addFunction(member.oid());
                } else if (member.catalog() == BuiltInObjects.CLASS_OPERATOR) {
                    addOperator(member.oid());
                }
            }
        }
    }

    /// Returns false for the cast that comes with a new range type.
    private boolean existed(UserCast cast) {
        return before.type(cast.source()) != null;
    }

    private void addFunction(int oid) {
        var function = ProcedureCatalog.get(ddl.view(), oid);
        for (var rival : Bindings.rivals(before, function)) {
            // A call with a binding has a comment before its parenthesis.
            var name = function.name().replace("\"", "\"\"");
            fragments.addAll(List.of(name + "(", name + "\"("));
            if (before.routine(rival.oid()) == null && before.routine(oid) == null) {
                requireBindings(Bindings.inStorage(before, rival));
            }
        }
    }

    private void addOperator(int oid) {
        var operator = OperatorCatalog.get(ddl.view(), oid);
        for (var rival : Bindings.rivals(before, operator)) {
            boolean isPlain = operator.namespace() == BuiltInObjects.PG_CATALOG;
            fragments.add(isPlain ? operator.name() : "." + operator.name() + ")");
            requireBindings(Bindings.inStorage(before, rival));
        }
    }

    private void requireBindings(String binding) {
        if (!binding.isEmpty()) {
            ddl.context.transactions().store().require(Feature.GENERIC_BINDINGS);
        }
    }

    /// Returns false also for a text that the statement itself has written or dropped.
    private boolean isConcerned(CatalogObject object, StoredText text) {
        if (fragments.stream().noneMatch(text.sql()::contains)) {
            return false;
        }
        var now = present(object.key(), text.place());
        return now != null && now.sql().equals(text.sql());
    }

    private @Nullable StoredText present(Key key, StoredText.Place place) {
        var object = ddl.view().object(key);
        return object == null
                ? null
                : StoredText.of(object).stream()
                        .filter(text -> text.place().equals(place))
                        .findAny()
                        .orElse(null);
    }

    private boolean hasChoices(Key key, StoredText.Place place, List<Integer> choices) {
        var text = present(key, place);
        var analyzed = text == null ? null : analyze(text, ddl.view());
        return analyzed != null && ResolvedChoices.of(analyzed).equals(choices);
    }

    /// Returns null if the text has no meaning in this catalog, as with an ambiguous call.
    private StoredText.@Nullable Analyzed analyze(StoredText text, CatalogView catalog) {
        try {
            return text.analyze(new AnalyzerContext(catalog, ddl.context.env().formats()));
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            return null;
        }
    }

    private void refuse(List<StoredText.Place> places) {
        var descriptions = new ObjectDescriptions(ddl.view());
        var changed =
                places.stream().map(place -> descriptions.of(place.part())).distinct().toList();
        if (!changed.isEmpty()) {
            throw SqlErrors.stillDependedOn(
                            "this statement would change the meaning of " + changed.getFirst())
                    .withDetail("It would change: %s.".formatted(String.join("; ", changed)))
                    .withHint("Drop these definitions first, and create them again afterwards.");
        }
    }
}
