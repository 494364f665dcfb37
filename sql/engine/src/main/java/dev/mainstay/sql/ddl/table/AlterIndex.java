package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.IndexMethod;
import java.util.List;

/// ALTER INDEX. `RenameDdl` handles RENAME.
final class AlterIndex {

    private final DdlStatement ddl;

    AlterIndex(DdlStatement ddl) {
        this.ddl = ddl;
    }

    void run(DdlStatement.Resolved found, List<AlterTableCmd> actions) {
        var index = found.index();
        if (index == null) {
            throw ObjectErrors.wrongKind(found.name(), "an index");
        }
        if (actions.getFirst() instanceof AlterTableCmd.AttachPartition attach
                && attach.bound() == null) {
            new PartitionDdl(ddl).attachIndex(found.relation(), index, attach.name());
            return;
        }
        var options = index.options();
        for (var action : actions) {
            switch (action) {
                case AlterTableCmd.RelOptions(var given, var isReset) ->
                        options =
                                StorageParameters.ofIndex(IndexMethod.of(index.method()))
                                        .change(options, given, isReset);
                case AlterTableCmd.SetStatistics _, AlterTableCmd.SetTableSpace _ -> {}
                case AlterTableCmd.ChangeOwner _ ->
                        throw SqlErrors.wrongObjectType(
                                        "cannot change owner of index \"" + index.name() + "\"")
                                .withHint("Change the ownership of the index's table instead.");
                default ->
                        throw SqlErrors.wrongObjectType("\"" + index.name() + "\" is not a table");
            }
        }
        var draft = new RelationDraft(found.relation());
        var changed = options;
        draft.indexes.replaceAll(known -> {
            if (known.oid() != index.oid()) {
                return known;
            }
            return known.withOptions(changed);
        });
        ddl.put(draft.build());
    }
}
