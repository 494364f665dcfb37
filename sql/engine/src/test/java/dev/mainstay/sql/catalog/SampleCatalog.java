package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Constraint.ForeignKey;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A database with a few tables, made without DDL, for tests of everything above the catalog:
///
/// - `customer (id bigint pk, name varchar(100) not null, email text unique, m mood default 'ok',
///   created timestamptz not null default now(), data jsonb, tags text[], balance numeric(12,2))`
/// - `orders (id int pk, customer_id bigint not null references customer, total numeric(10,2) not
///   null default 0, at date, b bool, f8 float8)` with an index on `customer_id`, and one on `(at
///   desc, customer_id)` of rows with `total > 0`
/// - `t (a int, b text, c int)` without a key, and the view `v_orders (id, name, total)`
/// - the enum type `mood` (sad, ok, happy) and the domain `posint`, an int over 0
public final class SampleCatalog {

    public static final int CUSTOMER = 20001;
    public static final int ORDERS = 20002;
    public static final int T = 20003;
    public static final int V_ORDERS = 20004;
    public static final int MOOD = 20005;
    public static final int MOOD_ARRAY = 20006;
    public static final int POSINT = 20007;

    /// The search path is `pg_catalog, public`.
    public static final CatalogSnapshot VIEW = with();

    private SampleCatalog() {}

    /// The sample with more in it.
    public static CatalogSnapshot with(CatalogObject... more) {
        var all = new ArrayList<CatalogObject>();
        all.add(mood());
        all.add(posint());
        all.add(customer());
        all.add(orders(false));
        all.add(
                new Table(T, "t")
                        .column("a", Oids.INT4)
                        .column("b", Oids.TEXT)
                        .column("c", Oids.INT4)
                        .build());
        all.add(
                new Table(V_ORDERS, "v_orders")
                        .column("id", Oids.INT4)
                        .column("name", Oids.VARCHAR, 104, false, null)
                        .column("total", Oids.NUMERIC, 655366, false, null)
                        .view(
                                "SELECT o.id, c.name, o.total FROM (public.orders o JOIN"
                                        + " public.customer c ON ((c.id = o.customer_id)))"));
        all.addAll(List.of(more));
        return CatalogSnapshot.of(all, 1);
    }

    private static UserType mood() {
        var labels =
                List.of(
                        new EnumValue(20011, 1, "sad"),
                        new EnumValue(20012, 2, "ok"),
                        new EnumValue(20013, 3, "happy"));
        return new UserType(
                MOOD,
                2200,
                "mood",
                TypeKind.ENUM,
                10,
                MOOD_ARRAY,
                labels,
                0,
                -1,
                0,
                0,
                false,
                null,
                List.of(),
                List.of(),
                NotNull.PLAIN);
    }

    private static UserType posint() {
        var check = new UserType.Check(20014, "posint_check", "(VALUE > 0)", true);
        return new UserType(
                POSINT,
                2200,
                "posint",
                TypeKind.DOMAIN,
                10,
                20008,
                List.of(),
                Oids.INT4,
                -1,
                0,
                0,
                false,
                null,
                List.of(check),
                List.of(),
                NotNull.PLAIN);
    }

    private static Relation customer() {
        return new Table(CUSTOMER, "customer")
                .column("id", Oids.INT8, -1, true, null)
                .column("name", Oids.VARCHAR, 104, true, null)
                .column("email", Oids.TEXT)
                .column("m", MOOD, -1, false, "'ok'::public.mood")
                .column("created", Oids.TIMESTAMPTZ, -1, true, "now()")
                .column("data", Oids.JSONB)
                .column("tags", Oids.TEXT_ARRAY)
                .column("balance", Oids.NUMERIC, 786438, false, null)
                .primaryKey("id")
                .unique("email")
                .check("customer_balance_check", "(balance >= (0)::numeric)")
                .build();
    }

    /// @param hasRecords whether the partial index records its entries, as it does from format 4 on
    public static Relation orders(boolean hasRecords) {
        var table = new Table(ORDERS, "orders");
        table.hasRecords = hasRecords;
        return table.column("id", Oids.INT4, -1, true, null)
                .column("customer_id", Oids.INT8, -1, true, null)
                .column("total", Oids.NUMERIC, 655366, true, "0")
                .column("at", Oids.DATE)
                .column("b", Oids.BOOL)
                .column("f8", Oids.FLOAT8)
                .primaryKey("id")
                .index("orders_customer_id_idx", null, "customer_id")
                .index("orders_at_idx", "(total > (0)::numeric)", "at desc", "customer_id")
                .foreignKey("customer_id", CUSTOMER, 1, CUSTOMER + 1000)
                .build();
    }

    /// Makes a table step by step, in the schema `public`. Indexes have the oids from the table's +
    /// 1000 on.
    public static final class Table {

        private final int oid;
        private final String name;
        private final List<Column> columns = new ArrayList<>();
        private final List<Index> indexes = new ArrayList<>();
        private final List<Constraint> constraints = new ArrayList<>();
        private boolean hasRecords;

        public Table(int oid, String name) {
            this.oid = oid;
            this.name = name;
        }

        public Table column(String column, int type) {
            return column(column, type, -1, false, null);
        }

        public Table column(
                String column, int type, int typmod, boolean notNull, @Nullable String text) {
            columns.add(
                    Column.of(columns.size() + 1, column, type)
                            .withTypmod(typmod)
                            .withIsNotNull(notNull)
                            .withDefaultText(text));
            return this;
        }

        public Table primaryKey(String... keys) {
            return key(ConstraintKind.PRIMARY_KEY, name + "_pkey", keys);
        }

        public Table unique(String... keys) {
            return key(ConstraintKind.UNIQUE, name + "_" + String.join("_", keys) + "_key", keys);
        }

        private Table key(ConstraintKind kind, String constraint, String... keys) {
            add(constraint, true, kind == ConstraintKind.PRIMARY_KEY, null, keys);
            var numbers = indexes.getLast().parts().stream().map(Part::column).toList();
            return constrain(constraint, kind, numbers, indexes.getLast().oid(), null, null);
        }

        /// Keys are column names, `desc` behind them if so.
        public Table index(String index, @Nullable String predicate, String... keys) {
            return add(index, false, false, predicate, keys);
        }

        public Table check(String constraint, String expression) {
            return constrain(constraint, ConstraintKind.CHECK, List.of(), 0, expression, null);
        }

        /// @param index the referenced table's
        public Table foreignKey(String column, int table, int referenced, int index) {
            var foreign =
                    new ForeignKey(
                            table,
                            List.of(referenced),
                            ForeignKeyAction.NO_ACTION,
                            ForeignKeyAction.NO_ACTION,
                            ForeignKeyMatch.SIMPLE,
                            List.of(),
                            false);
            var constraint = name + "_" + column + "_fkey";
            return constrain(
                    constraint,
                    ConstraintKind.FOREIGN_KEY,
                    List.of(number(column)),
                    index,
                    null,
                    foreign);
        }

        private Table add(
                String index,
                boolean unique,
                boolean primary,
                @Nullable String where,
                String... keys) {
            var parts = new ArrayList<Part>();
            for (var key : keys) {
                boolean descending = key.endsWith(" desc");
                int number = number(descending ? key.substring(0, key.length() - 5) : key);
                int type = columns.get(number - 1).type();
                parts.add(
                        new Part(number, null, type, descending, descending, 0, 0, 0, Collator.C));
            }
            int next = oid + 1000 + 1000 * indexes.size();
            indexes.add(
                    new Index(
                            next,
                            index,
                            next,
                            parts,
                            List.of(),
                            unique,
                            primary,
                            true,
                            where,
                            true,
                            true,
                            "btree",
                            Map.of(),
                            false,
                            List.of(),
                            List.of(),
                            hasRecords && where != null,
                            0,
                            false,
                            false));
            return this;
        }

        private Table constrain(
                String constraint,
                ConstraintKind kind,
                List<Integer> numbers,
                int index,
                @Nullable String expression,
                @Nullable ForeignKey foreign) {
            constraints.add(
                    new Constraint(
                            oid + 100_000 * (constraints.size() + 1),
                            constraint,
                            kind,
                            numbers,
                            index,
                            expression,
                            foreign,
                            false,
                            false,
                            true,
                            false,
                            true));
            return this;
        }

        private int number(String column) {
            for (var candidate : columns) {
                if (candidate.name().equals(column)) {
                    return candidate.number();
                }
            }
            throw new IllegalArgumentException(column);
        }

        public Relation build() {
            return relation(RelationKind.TABLE, null);
        }

        public Relation view(String definition) {
            return relation(RelationKind.VIEW, definition);
        }

        private Relation relation(RelationKind kind, @Nullable String definition) {
            return Relation.of(oid, 2200, name, kind, 10)
                    .with()
                    .columns(columns)
                    .indexes(indexes)
                    .constraints(constraints)
                    .storage(oid)
                    .definition(definition)
                    .rowType(oid + 500)
                    .rowArrayType(oid + 600)
                    .version(1)
                    .build();
        }
    }
}
