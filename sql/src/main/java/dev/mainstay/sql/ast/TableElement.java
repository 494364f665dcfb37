package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What stands between the parentheses of CREATE TABLE, and its parts.
public sealed interface TableElement {

    /// A column. `typeName` is null in `CREATE TABLE … OF type`; `rawDefault` is only set for ALTER
    /// COLUMN … TYPE … USING, a default is one of the `constraints`.
    record ColumnDef(
            String colname,
            @Nullable TypeName typeName,
            @Nullable String compression,
            @Nullable Expression rawDefault,
            @Nullable CollateClause collClause,
            List<Constraint> constraints,
            List<DefElem> fdwoptions,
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

    /// A constraint of a column or a table. DEFERRABLE and its like are folded into the constraint
    /// that they follow.
    ///
    /// @param rawExpr that of DEFAULT, CHECK and GENERATED
    /// @param generatedWhen a ALWAYS, d BY DEFAULT, else 0
    /// @param keys the columns of UNIQUE and PRIMARY KEY; empty in a column's own constraint
    /// @param options the storage options, or those of an identity column's sequence
    /// @param indexname that of USING INDEX
    /// @param fk set for FOREIGN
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
            @Nullable ForeignKey fk,
            Attributes attributes,
            int location)
            implements TableElement {

        public Constraint withAttributes(Attributes other) {
            return new Constraint(
                    contype,
                    conname,
                    rawExpr,
                    generatedWhen,
                    keys,
                    including,
                    exclusions,
                    options,
                    indexname,
                    indexspace,
                    accessMethod,
                    whereClause,
                    nullsNotDistinct,
                    fk,
                    other,
                    location);
        }
    }

    /// What can be said behind a constraint.
    ///
    /// @param skipValidation NOT VALID
    record Attributes(
            boolean deferrable, boolean initdeferred, boolean isNoInherit, boolean skipValidation) {
        public static final Attributes NONE = new Attributes(false, false, false, false);
    }

    /// An item of `EXCLUDE (element WITH operator)`.
    record Exclusion(IndexElem element, List<String> operator) {}

    /// The reference of a foreign key.
    ///
    /// @param fkAttrs empty in a column's own constraint
    /// @param pkAttrs empty where the primary key is meant
    /// @param matchtype f full, p partial, s simple
    /// @param updAction,delAction a NO ACTION, r RESTRICT, c CASCADE, n SET NULL, d SET DEFAULT
    /// @param delSetCols the columns of `ON DELETE SET NULL (…)`
    record ForeignKey(
            RangeVar pktable,
            List<String> fkAttrs,
            List<String> pkAttrs,
            ForeignKeyMatch matchtype,
            ForeignKeyAction updAction,
            ForeignKeyAction delAction,
            List<String> delSetCols) {}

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

    /// A column or an expression of an index, or what ON CONFLICT infers one from.
    record IndexElem(
            @Nullable String name,
            @Nullable Expression expr,
            List<String> collation,
            List<String> opclass,
            List<DefElem> opclassopts,
            SortBy.Dir ordering,
            SortBy.Nulls nullsOrdering) {}

    /// PARTITION BY; `strategy` as written.
    record PartitionSpec(String strategy, List<PartitionElem> partParams, int location) {}

    record PartitionElem(
            @Nullable String name,
            @Nullable Expression expr,
            List<String> collation,
            List<String> opclass,
            int location) {}

    /// FOR VALUES: h hash, l list, r range; `isDefault` for DEFAULT.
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
