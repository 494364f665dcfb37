package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.deparse.DefinitionChecks;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.parse.CalledNames;
import dev.mainstay.statemachine.Feature;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Checks the functions that the definitions of one statement call. A missing function gets a
/// warning and no error, so that a dump loads even if one of its objects cannot be used.
public final class StoredCalls implements DefinitionChecks {

    private final ObjectLocks locks;
    private final Consumer<Feature> require;
    private final Consumer<Notice> notices;
    private final Set<String> reported = new HashSet<>();

    StoredCalls(ObjectLocks locks, Consumer<Feature> require, Consumer<Notice> notices) {
        this.locks = locks;
        this.require = require;
        this.notices = notices;
    }

    @Override
    public void conversion(int source, int target) {
        locks.lockConversion(source, target);
    }

    @Override
    public void call(Procedure function) {
        if (function.isMissing()) {
            warn(function.name());
        } else if (function.source().equals("ha_outcome_since")) {
            require.accept(Feature.OUTCOME_SINCE);
        }
    }

    /// Checks a quoted body. Its calls are resolved only when it runs, so a name counts only if all
    /// its functions agree.
    public void checkBody(String body, CatalogView catalog) {
        for (var name : CalledNames.of(body)) {
            var candidates = ProcedureCatalog.named(catalog, name);
            if (CalledNames.isXmlForm(name)) {
                warn(name);
            } else if (candidates.stream().allMatch(Procedure::isMissing)) {
                candidates.forEach(this::call);
            }
        }
    }

    private void warn(String name) {
        if (reported.add(name)) {
            notices.accept(
                    Notice.warning(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "function " + name + " is not supported, so its call will fail"));
        }
    }
}
