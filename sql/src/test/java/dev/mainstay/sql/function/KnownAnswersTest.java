package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Formats.DateOrder;
import dev.mainstay.sql.type.Formats.DateStyle;
import dev.mainstay.sql.type.Formats.IntervalStyle;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.calendar.Zones;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Values in and out of functions, as PostgreSQL 15 answered. The test runs every table in the
/// folder `known-answers`. A line has the fields
///
/// - `t TYPE`, a text, `=`, the text of the value that it means;
/// - `f NAME(TYPE,…)` or `o OPERATOR(TYPE,…)`, the arguments as text, `=`, the result, rows joined
///   by ` ; `;
/// - or `set NAME=VALUE` for what follows.
///
/// An answer that begins with E is an error: its SQLSTATE, message, and what else it says.
class KnownAnswersTest {

    private static final Set<Integer> POLYMORPHIC =
            Set.of(
                    Oids.ANY,
                    Oids.ANYARRAY,
                    Oids.ANYELEMENT,
                    Oids.ANYNONARRAY,
                    Oids.ANYRANGE,
                    Oids.ANYMULTIRANGE,
                    Oids.ANYCOMPATIBLE,
                    Oids.ANYCOMPATIBLEARRAY);

    private Formats formats = Formats.DEFAULT;

    static List<Path> tables() throws IOException {
        return FunctionTablesTest.tables("known-answers");
    }

    @ParameterizedTest
    @MethodSource("tables")
    void answers_areThoseOfPostgres(Path table) throws IOException {
        var wrong = new ArrayList<String>();
        for (var line : Files.readAllLines(table)) {
            if (line.startsWith("set ")) {
                int equals = line.indexOf('=');
                set(line.substring(4, equals), line.substring(equals + 1));
                continue;
            }
            int equals = line.indexOf("\t=\t");
            var answer = answer(line.substring(0, equals).split("\t", -1));
            if (!answer.equals(line.substring(equals + 3))) {
                wrong.add(line + "\n   but was " + answer);
            }
        }
        assertThat(wrong).isEmpty();
    }

    private void set(String name, String value) {
        var f = formats;
        var upper = value.toUpperCase(Locale.ROOT);
        int comma = value.indexOf(", ");
        boolean isDate = name.equals("datestyle");
        formats =
                new Formats(
                        isDate ? DateStyle.valueOf(upper.substring(0, comma)) : f.dateStyle(),
                        isDate ? DateOrder.valueOf(upper.substring(comma + 2)) : f.dateOrder(),
                        name.equals("intervalstyle")
                                ? IntervalStyle.valueOf(upper)
                                : f.intervalStyle(),
                        name.equals("timezone")
                                ? Objects.requireNonNull(Zones.find(value))
                                : f.timeZone(),
                        f.extraFloatDigits(),
                        f.isByteaHex(),
                        f.nowMicros());
    }

    private String answer(String[] fields) {
        try {
            return evaluate(fields);
        } catch (SqlException e) {
            var more = e.fields();
            return "E%s %s%s%s%s"
                    .formatted(
                            e.state().code(),
                            e.getMessage(),
                            labelled(" D:", more.detail()),
                            labelled(" H:", more.hint()),
                            labelled(" W:", more.where()));
        }
    }

    private static String labelled(String label, @Nullable String text) {
        return text == null ? "" : label + text;
    }

    private String evaluate(String[] fields) {
        var name = fields[0].substring(2);
        if (fields[0].startsWith("t ")) {
            var type = type(name);
            return type.codec().format(value(name, fields[1]), formats);
        }
        int open = name.lastIndexOf('(');
        var list = name.substring(open + 1, name.length() - 1);
        var names = list.isEmpty() ? new String[0] : list.split(",", -1);
        var types = new ArrayList<PgType>();
        @Nullable Object[] arguments = new @Nullable Object[names.length];
        for (int i = 0; i < names.length; i++) {
            types.add(type(names[i]));
            arguments[i] = fields[i + 1].equals("\\N") ? null : value(names[i], fields[i + 1]);
        }
        var procedure = procedure(fields[0].charAt(0), name.substring(0, open), types);
        var result = Types.get(procedure.returnType());
        if (POLYMORPHIC.contains(result.oid())) {
            result = resolve(result.oid(), types.getFirst());
        }
        return call(procedure, new CallSite(new Session(formats), types, result), arguments);
    }

    /// What a polymorphic result is: the argument's type, or one that belongs to the same range.
    private static PgType resolve(int wanted, PgType argument) {
        for (var row : Seed.of("pg_range").rows()) {
            int range = row.oid("rngtypid");
            int multirange = row.oid("rngmultitypid");
            if (argument.oid() == range || argument.oid() == multirange) {
                return Types.get(
                        switch (wanted) {
                            case Oids.ANYELEMENT -> row.oid("rngsubtype");
                            case Oids.ANYRANGE -> range;
                            default -> multirange;
                        });
            }
        }
        return argument;
    }

    private static boolean fits(int wanted, PgType type) {
        return wanted == type.oid()
                || (POLYMORPHIC.contains(wanted)
                        && (wanted != Oids.ANYRANGE || type.kind() == TypeKind.RANGE)
                        && (wanted != Oids.ANYMULTIRANGE || type.kind() == TypeKind.MULTIRANGE));
    }

    private static PgType type(String name) {
        int open = name.indexOf('(');
        var base = open < 0 ? name : name.substring(0, open);
        var wanted = base.endsWith("[]") ? "_" + base.substring(0, base.length() - 2) : base;
        return Types.all().stream().filter(t -> t.name().equals(wanted)).findFirst().orElseThrow();
    }

    private Object value(String type, String text) {
        int open = type.indexOf('(');
        int typmod = open < 0 ? -1 : Integer.parseInt(type.substring(open + 1, type.length() - 1));
        if (type.startsWith("interval(")) {
            typmod |= 0x7FFF << 16;
        }
        return type(type).codec().parse(text, typmod, formats);
    }

    private static Procedure procedure(char kind, String name, List<PgType> types) {
        if (kind == 'o') {
            int left = types.size() == 1 ? 0 : types.getFirst().oid();
            var operator = BuiltInOperators.exact(name, left, types.getLast().oid());
            return BuiltInProcedures.get(Objects.requireNonNull(operator, name).function());
        }
        for (var procedure : BuiltInProcedures.named(name)) {
            var wanted = procedure.argumentTypes();
            boolean fits = wanted.size() == types.size();
            for (int i = 0; fits && i < types.size(); i++) {
                fits = fits(wanted.get(i), types.get(i));
            }
            if (fits) {
                return procedure;
            }
        }
        return BuiltInProcedures.named(name).stream()
                .filter(procedure -> procedure.variadic() == Oids.ANY)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no function " + name + types));
    }

    private String call(Procedure procedure, CallSite call, @Nullable Object[] arguments) {
        var function = Objects.requireNonNull(procedure.implementation(), procedure.source());
        var result =
                switch (function) {
                    case Fn.Zero f -> f.call(call);
                    case Fn.One f -> f.call(call, arguments[0]);
                    case Fn.Two f -> f.call(call, arguments[0], arguments[1]);
                    case Fn.Many f -> f.call(call, arguments);
                    case Fn.Rows f -> {
                        var rows = new StringJoiner(" ; ");
                        f.call(call, arguments)
                                .forEachRemaining(row -> rows.add(text(row, call.resultType())));
                        yield rows;
                    }
                };
        return result instanceof StringJoiner rows
                ? rows.toString()
                : text(result, call.resultType());
    }

    private String text(@Nullable Object value, PgType type) {
        if (value == null) {
            return "null";
        }
        var shown = value instanceof PgRecord ? Types.get(Oids.RECORD) : type;
        return shown.codec().format(value, formats);
    }

    private record Session(Formats formats) implements SessionlessEnv {

        private static final Map<String, String> SETTINGS = Map.of();

        @Override
        public long statementMicros() {
            return formats.nowMicros();
        }

        @Override
        public CatalogView catalog() {
            throw SqlException.unsupported("a catalog");
        }

        @Override
        public double random() {
            return 0.5;
        }

        @Override
        public void seed(double value) {}

        @Override
        public @Nullable String setting(String name) {
            return SETTINGS.get(name);
        }

        @Override
        public String set(String name, @Nullable String value, boolean isLocal) {
            return String.valueOf(value);
        }

        @Override
        public void checkCancelled() {}
    }
}
