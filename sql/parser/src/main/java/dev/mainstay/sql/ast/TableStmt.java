package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.PreparableStmt.IntoClause;
import dev.mainstay.sql.ast.PreparableStmt.OnCommitAction;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.TableElement.IndexElem;
import dev.mainstay.sql.ast.TableElement.PartitionBoundSpec;
import dev.mainstay.sql.ast.TableElement.PartitionSpec;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements that create or change relations: tables, indexes, views and sequences.
public sealed interface TableStmt extends Statement {

    /// CREATE TABLE. `inhRelations` are the parents, or with a `partbound` the partitioned table.
    record CreateStmt(
            RangeVar relation,
            List<TableElement> tableElts,
            List<RangeVar> inhRelations,
            @Nullable PartitionBoundSpec partbound,
            @Nullable PartitionSpec partspec,
            @Nullable TypeName ofTypename,
            List<DefElem> options,
            OnCommitAction oncommit,
            boolean ifNotExists)
            implements TableStmt {}

    /// `query` is a SELECT or EXECUTE. `objtype` is TABLE or MATVIEW.
    record CreateTableAsStmt(
            Statement query,
            IntoClause into,
            ObjectType objtype,
            boolean isSelectInto,
            boolean ifNotExists)
            implements TableStmt {}

    /// ALTER TABLE. It also represents ALTER INDEX, VIEW, SEQUENCE … with the same actions, and
    /// ALTER TYPE on the attributes of a composite type.
    record AlterTableStmt(
            RangeVar relation, List<AlterTableCmd> cmds, ObjectType objtype, boolean missingOk)
            implements TableStmt {}

    record IndexStmt(
            @Nullable String idxname,
            RangeVar relation,
            String accessMethod,
            List<IndexElem> indexParams,
            List<IndexElem> indexIncludingParams,
            List<DefElem> options,
            @Nullable Expression whereClause,
            boolean unique,
            boolean nullsNotDistinct,
            boolean concurrent,
            boolean ifNotExists)
            implements TableStmt {}

    enum ViewCheckOption {
        NONE,
        LOCAL,
        CASCADED
    }

    /// CREATE VIEW. The parser turns a RECURSIVE view into a SELECT from a recursive WITH item.
    record ViewStmt(
            RangeVar view,
            List<String> aliases,
            SelectStmt query,
            boolean replace,
            List<DefElem> options,
            ViewCheckOption withCheckOption)
            implements TableStmt {}

    record CreateSeqStmt(RangeVar sequence, List<DefElem> options, boolean ifNotExists)
            implements TableStmt {}

    record AlterSeqStmt(RangeVar sequence, List<DefElem> options, boolean missingOk)
            implements TableStmt {}

    /// TRUNCATE.
    ///
    /// @param skipped the tables that a publisher has truncated together with `relations`, and
    ///   whose initial copies already reflect that. Their foreign keys are no obstacle
    record TruncateStmt(
            List<RangeVar> relations,
            boolean restartSeqs,
            DropBehavior behavior,
            List<RangeVar> skipped)
            implements TableStmt {}

    record RefreshMatViewStmt(boolean concurrent, boolean skipData, RangeVar relation)
            implements TableStmt {}
}
