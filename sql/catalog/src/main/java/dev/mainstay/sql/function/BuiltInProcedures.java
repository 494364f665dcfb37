package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The `pg_proc` rows of all 3,244 built-in functions of PostgreSQL, whether or not Mainstay
/// implements them.
public final class BuiltInProcedures {

    private static final int PG_CATALOG = 11;
    private static final int SQL_LANGUAGE = 14;

    private static final BuiltInProcedures BUILT_IN = new BuiltInProcedures();

    private final Map<Integer, Procedure> byOid = new HashMap<>();
    private final Map<Integer, Procedure> nameless = new HashMap<>();
    private final Map<String, List<Procedure>> byName = new HashMap<>();
    private final Set<Integer> newer = new HashSet<>();

    private BuiltInProcedures() {
        for (var row : Seed.ofOwn("pg_proc").rows()) {
            if (row.oid("pronamespace") == PG_CATALOG) {
                newer.add(row.oid("oid"));
            }
        }
        Seed.of("pg_proc").rows().forEach(this::add);

        addCast(BuiltInCasts.INT4_TO_OID, "oid", Oids.INT4, Oids.OID, "int4tooid");
        addCast(BuiltInCasts.OID_TO_INT4, "int4", Oids.OID, Oids.INT4, "oidtoint4");
        for (var form : SqlJsonForm.values()) {
            nameless.put(form.oid(), procedure(form));
        }
    }

    private void add(Seed.Row row) {
        var procedure = procedure(row);
        byOid.put(procedure.oid(), procedure);
        byName.computeIfAbsent(procedure.name(), _ -> new CheckedList<>()).add(procedure);
    }

    /// Adds a function that only casts call. It cannot be looked up by name.
    private void addCast(int oid, String name, int from, int to, String source) {
        nameless.put(
                oid,
                new Procedure(
                        oid,
                        PG_CATALOG,
                        name,
                        RoutineKind.FUNCTION,
                        true,
                        false,
                        Volatility.IMMUTABLE,
                        0,
                        List.of(from),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        to,
                        source));
    }

    /// Returns the function behind a form of SQL/JSON. Each call has types of its own.
    private static Procedure procedure(SqlJsonForm form) {
        boolean isTable = form == SqlJsonForm.TABLE;
        return new Procedure(
                form.oid(),
                PG_CATALOG,
                form.functionName(),
                RoutineKind.FUNCTION,
                false,
                isTable,
                Volatility.STABLE,
                Oids.ANY,
                List.of(Oids.ANY),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                isTable ? Oids.RECORD : Oids.ANY,
                form.source());
    }

    public static @Nullable Procedure of(int oid) {
        var named = BUILT_IN.byOid.get(oid);
        return named == null ? BUILT_IN.nameless.get(oid) : named;
    }

    /// Returns whether only casts call the function, which has no row in `pg_proc`.
    public static boolean isNameless(int oid) {
        return BUILT_IN.nameless.containsKey(oid);
    }

    /// Returns a function that must exist, because an analyzed expression refers to it.
    public static Procedure get(int oid) {
        return Objects.requireNonNull(of(oid), () -> "no function " + oid);
    }

    /// Returns true for the functions of `pg_catalog` in `seed/own`, which PostgreSQL 15 lacks.
    static boolean isNewer(int oid) {
        return BUILT_IN.newer.contains(oid);
    }

    public static List<Procedure> named(String name) {
        return BUILT_IN.byName.getOrDefault(name, List.of());
    }

    /// Returns all built-in functions except those of extensions.
    public static Collection<Procedure> all() {
        return BUILT_IN.byOid.values().stream()
                .filter(procedure -> ExtensionMembers.find(procedure.oid()) == null)
                .toList();
    }

    /// Like [#all], with the functions of all built-in extensions, installed or not.
    public static Collection<Procedure> withExtensions() {
        return List.copyOf(BUILT_IN.byOid.values());
    }

    private static Procedure procedure(Seed.Row row) {
        int oid = row.oid("oid");
        var modes = row.optional("proargmodes");
        return new Procedure(
                oid,
                row.oid("pronamespace"),
                row.text("proname"),
                RoutineKind.of(row.letter("prokind")),
                row.isTrue("proisstrict"),
                row.isTrue("proretset"),
                Volatility.of(row.letter("provolatile")),
                row.oid("provariadic"),
                row.oids("proargtypes"),
                row.oids("proallargtypes"),
                modes == null
                        ? List.of()
                        : modes.chars()
                                .filter(Character::isLetter)
                                .mapToObj(letter -> ParameterMode.of((char) letter))
                                .toList(),
                names(row.optional("proargnames")),
                defaults(row.optional("proargdefaults"), row.oid("pronargdefaults")),
                row.oid("prorettype"),
                row.oid("prolang") == SQL_LANGUAGE ? "#" + oid : row.text("prosrc"));
    }

    private static List<String> names(@Nullable String array) {
        if (array == null) {
            return List.of();
        }
        return Arrays.stream(array.substring(1, array.length() - 1).split(",", -1))
                .map(name -> name.replace("\"", ""))
                .toList();
    }

    /// Splits the list at commas, which is safe because no built-in default contains one.
    private static List<String> defaults(@Nullable String list, int count) {
        if (list == null || count == 0) {
            return List.of();
        }
        var parts = List.of(list.split(", ", -1));
        assert parts.size() == count : list;
        return parts;
    }

    /// Returns true if the type's input or output function is immutable, so that the text form
    /// depends on no setting.
    public static boolean isTextFixed(PgType type, String direction) {
        for (var separator : new String[] {"", "_"}) {
            var found = named(type.name() + separator + direction);
            if (!found.isEmpty()) {
                return found.getFirst().volatility() == Volatility.IMMUTABLE;
            }
        }
        return false;
    }
}
