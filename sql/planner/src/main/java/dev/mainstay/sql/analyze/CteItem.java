package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.CommonTableExpr;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A WITH item during analysis. The columns of a recursive item are known, and can be referred to,
/// as soon as its non-recursive term is analyzed.
final class CteItem {

    final CommonTableExpr written;
    boolean isStarted;
    boolean isRecursive;
    @Nullable List<String> columns;
    List<Integer> types = List.of();
    List<Integer> typmods = List.of();
    @Nullable Query query;
    @Nullable SearchCycleClauses traversal;

    CteItem(CommonTableExpr written) {
        this.written = written;
    }

    String name() {
        return written.ctename();
    }

    /// Returns the number of columns of the item's query, without those that SEARCH and CYCLE
    /// append.
    int width() {
        return traversal == null ? types.size() : types.size() - traversal.added().size();
    }

    /// Sets the item's column names and types from a query's targets.
    void define(List<Query.Target> targets) {
        var names = new ArrayList<String>();
        var foundTypes = new ArrayList<Integer>();
        var foundTypmods = new ArrayList<Integer>();
        for (var target : targets) {
            if (!target.isJunk()) {
                int type = target.expression().type();
                names.add(target.name());
                foundTypes.add(type == Oids.UNKNOWN ? Oids.TEXT : type);
                foundTypmods.add(target.expression().typmod());
            }
        }
        var aliases = written.aliascolnames();
        if (aliases.size() > names.size()) {
            throw SqlErrors.invalidColumnReference(
                            "WITH query \"%s\" has %d columns available but %d columns specified"
                                    .formatted(name(), names.size(), aliases.size()))
                    .at(written.location() + 1);
        }
        for (int i = 0; i < aliases.size(); i++) {
            names.set(i, aliases.get(i));
        }
        if (traversal != null) {
            for (var added : traversal.added()) {
                names.add(added.name());
                foundTypes.add(added.type());
                foundTypmods.add(added.typmod());
            }
        }
        columns = names;
        types = foundTypes;
        typmods = foundTypmods;
    }
}
