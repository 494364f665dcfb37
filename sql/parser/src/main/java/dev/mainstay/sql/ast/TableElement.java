package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An element in the parentheses of CREATE TABLE: a column, a constraint or LIKE. The nested types
/// are also used by other DDL.
public sealed interface TableElement {

    /// A column definition. `typeName` is null in `CREATE TABLE … OF type`. A default is one of the
    /// `constraints`; `rawDefault` holds only the USING expression of ALTER COLUMN … TYPE.
    record ColumnDef(
            String colname,
            @Nullable TypeName typeName,
            @Nullable String storage,
            @Nullable String compression,
            @Nullable Expression rawDefault,
            @Nullable CollateClause collClause,
            List<Constraint> constraints,
            int location)
            implements TableElement {}

    enum ConstrType {
        NULL,
        NOTNULL,
        DEFAULT,
        IDENTITY,
        GENERATED,
        CHECK,
        PRIMARY,
        UNIQUE,
        EXCLUSION,
        FOREIGN
    }

    /// A column or table constraint. The parser folds DEFERRABLE and similar clauses into the
    /// `attributes` of the constraint before them.
    ///
    /// @param rawExpr the expression of DEFAULT, CHECK or GENERATED
    /// @param keys the columns of UNIQUE, PRIMARY KEY or NOT NULL; empty in a column constraint
    /// @param options the storage parameters, or the options of an identity column's sequence
    /// @param indexname the index of USING INDEX
    /// @param withoutOverlaps whether the last of the `keys` is WITHOUT OVERLAPS
    /// @param fk set for FOREIGN
    @Copyable
    record Constraint(
            ConstrType contype,
            @Nullable String conname,
            @Nullable Expression rawExpr,
            IdentityKind generatedWhen,
            List<String> keys,
            List<String> including,
            List<Exclusion> exclusions,
            List<DefElem> options,
            @Nullable String indexname,
            @Nullable String indexspace,
            @Nullable String accessMethod,
            @Nullable Expression whereClause,
            boolean nullsNotDistinct,
            boolean withoutOverlaps,
            @Nullable ForeignKey fk,
            Attributes attributes,
            int location)
            implements TableElement, TableElementConstraintBuilder.With {

        /// Returns whether this is GENERATED without STORED, which has the option `virtual`.
        public boolean isVirtual() {
            return contype == ConstrType.GENERATED && !options.isEmpty();
        }
    }

    /// The clauses that may follow a constraint.
    ///
    /// @param skipValidation NOT VALID
    record Attributes(
            boolean deferrable,
            boolean initdeferred,
            boolean isNoInherit,
            boolean skipValidation,
            boolean isEnforced) {
        public static final Attributes NONE = new Attributes(false, false, false, false);

        public Attributes(
                boolean deferrable,
                boolean initdeferred,
                boolean isNoInherit,
                boolean skipValidation) {
            this(deferrable, initdeferred, isNoInherit, skipValidation, true);
        }

        public Attributes enforced(boolean isWanted) {
            return new Attributes(deferrable, initdeferred, isNoInherit, skipValidation, isWanted);
        }
    }

    /// An item of `EXCLUDE (element WITH operator)`.
    record Exclusion(IndexElem element, List<String> operator) {}

    /// The REFERENCES clause of a foreign key.
    ///
    /// @param fkAttrs the referencing columns; empty in a column constraint
    /// @param pkAttrs the referenced columns; empty for the primary key
    /// @param delSetCols the columns of `ON DELETE SET NULL (…)`
    @Copyable
    record ForeignKey(
            RangeVar pktable,
            List<String> fkAttrs,
            List<String> pkAttrs,
            ForeignKeyMatch matchtype,
            ForeignKeyAction updAction,
            ForeignKeyAction delAction,
            List<String> delSetCols,
            boolean fkWithPeriod,
            boolean pkWithPeriod)
            implements TableElementForeignKeyBuilder.With {}

    enum LikeOption {
        COMMENTS,
        COMPRESSION,
        CONSTRAINTS,
        DEFAULTS,
        GENERATED,
        IDENTITY,
        INDEXES,
        STATISTICS,
        STORAGE
    }

    record TableLikeClause(RangeVar relation, Set<LikeOption> options) implements TableElement {}

    /// A column or an expression in CREATE INDEX, or in the target of ON CONFLICT.
    record IndexElem(
            @Nullable String name,
            @Nullable Expression expr,
            List<String> collation,
            List<String> opclass,
            List<DefElem> opclassopts,
            SortBy.Dir ordering,
            SortBy.Nulls nullsOrdering) {}

    /// PARTITION BY; `strategy` as written.
    record PartitionSpec(String strategy, List<PartitionElem> partParams) {}

    record PartitionElem(
            @Nullable String name,
            @Nullable Expression expr,
            List<String> collation,
            List<String> opclass,
            int location) {}

    /// The bound of a partition: FOR VALUES, or DEFAULT.
    record PartitionBoundSpec(
            PartitionStrategy strategy,
            boolean isDefault,
            int modulus,
            int remainder,
            List<Expression> listdatums,
            List<Expression> lowerdatums,
            List<Expression> upperdatums,
            int location) {}
}
