package dev.mainstay.jepsen.protocol;

import static dev.mainstay.jepsen.protocol.Message.FLUSH;
import static dev.mainstay.jepsen.protocol.Message.SYNC;
import static dev.mainstay.jepsen.protocol.Message.WAIT;
import static dev.mainstay.jepsen.protocol.Message.bind;
import static dev.mainstay.jepsen.protocol.Message.counted;
import static dev.mainstay.jepsen.protocol.Message.execute;
import static dev.mainstay.jepsen.protocol.Message.int2;
import static dev.mainstay.jepsen.protocol.Message.int4;
import static dev.mainstay.jepsen.protocol.Message.parse;
import static dev.mainstay.jepsen.protocol.Message.query;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// Generates the steps of one case. A step is a list of messages that waits only where a server
/// must flush, and that ends each COPY which it begins. So any steps may be left out.
final class StepGenerator {

    static final String SCHEMA =
            """
            drop schema if exists wire cascade;
            create schema wire;
            create table wire.t (id int unique deferrable initially deferred, v text collate "C");
            create type wire.pair as (a text, b text);
            create type wire.span as range (subtype = text, collation = "C");
            create type wire.label as enum (U&'\\00e9', U&'\\8868', U&'\\0436')
            """;

    static final String CONTENT = "select id, v from wire.t order by 1, 2";

    /// `@` stands for a word, and `#` for the escape of a character that the encoding may lack.
    private static final List<String> STATEMENTS =
            """

            select '@' as "@"
            select U&'#', array[U&'#'], row(1, U&'#'), to_jsonb(U&'#'::text)
            select 1 as U&"#"
            select U&'#'::int
            select textsend('@'), convert_to(U&'#', pg_client_encoding())
            select generate_series(1, 4)
            select 6 / (3 - i) from generate_series(1, 4) i
            select id, v from wire.t order by 1, 2
            select nothing
            selec
            select 1; select 2
            insert into wire.t values (1, '@')
            insert into wire.t values (null, U&'#'), (null, '@') returning v
            update wire.t set v = '@' returning v
            delete from wire.t
            copy (select '@' as "@", U&'#') to stdout
            copy (select '@' as "@", U&'#') to stdout (format csv, header, force_quote *)
            copy (select '@', array[U&'#']) to stdout (format binary)
            copy (select U&'#', null) to stdout (encoding 'SJIS', null '@')
            do $$ begin raise notice '%', U&'#'; end $$
            do $$ begin raise exception '@' using detail = U&'#'; end $$
            begin
            commit
            rollback
            savepoint s
            rollback to s
            set client_encoding = 'UTF8'
            select set_config('client_encoding', 'LATIN1', true), '@'
            set local client_encoding = 'LATIN1'
            set transaction read only
            set constraints all immediate
            show client_encoding
            declare p cursor for select generate_series(1, 4)
            declare p binary cursor with hold for select generate_series(1, 4)
            fetch 2 from p
            close p
            close all
            move 1 from p
            discard all
            prepare s as select generate_series(1, 3)
            deallocate s
            deallocate all
            """
                    .lines()
                    .toList();

    private static final int TEXTCAT_OID = 1258;

    private final Random random;
    private final RandomValues values;
    private final String foreignName;

    StepGenerator(long seed) {
        // Neighbouring seeds would give Random similar first numbers.
        random = new Random(new SplittableRandom(seed).nextLong());
        values = new RandomValues(random);
        foreignName = values.letter();
    }

    List<List<Message>> steps() {
        var steps = new ArrayList<List<Message>>();
        steps.add(List.of(query("set client_encoding = '" + values.encoding() + "'")));
        if (values.oneIn(3)) {
            steps.add(List.of(query(values.pick("begin", "begin; savepoint s"))));
        }
        for (int count = 4 + random.nextInt(8); count > 0; count--) {
            switch (random.nextInt(10)) {
                case 0, 1 ->
                        steps.add(List.of(query(sql() + (values.oneIn(3) ? "; " + sql() : ""))));
                case 2 -> steps.add(copyIn());
                case 3 -> steps.add(List.of(single()));
                case 4, 5 -> withParameter(steps);
                default -> extended(steps, sql(), 0, List.of());
            }
            switch (random.nextInt(6)) {
                case 0, 1 -> steps.add(List.of(SYNC, WAIT));
                case 2 -> steps.add(List.of(FLUSH, WAIT));
                case 3 -> steps.add(List.of(SYNC));
                default -> {}
            }
        }
        steps.replaceAll(StepGenerator::closingPortal);
        return steps;
    }

    /// A failed Query leaves PostgreSQL an unnamed portal, whose Execute can end the connection.
    private static List<Message> closingPortal(List<Message> step) {
        var messages = new ArrayList<>(step);
        if (step.getFirst().type() == 'Q') {
            messages.add(new Message('C', "P\0"));
        }
        return messages;
    }

    private String sql() {
        return values.pick(STATEMENTS)
                .replace("#", "\\" + values.pick("0041", "00e9", "20ac", "8868", "00a5", "+01f600"))
                .replace("@", values.word());
    }

    private String statement() {
        return values.pick("", "", "s", foreignName);
    }

    private String portal() {
        return values.pick("", "", "p", foreignName);
    }

    private Message single() {
        var target = values.pick('S' + statement(), 'P' + portal()) + '\0';
        var arguments =
                int2(1) + int2(random.nextInt(2)) + int2(2) + counted(values.word()).repeat(2);
        return values.pick(
                List.of(
                        bind(portal(), statement(), 0, List.of(), random.nextInt(2)),
                        execute(portal(), random.nextInt(3)),
                        new Message('D', target),
                        new Message('C', target),
                        new Message('F', int4(TEXTCAT_OID) + arguments + int2(random.nextInt(2))),
                        // Too short for a request, or left over from a COPY.
                        new Message(
                                values.pick(List.of('P', 'E', 'D', 'C', 'd', 'c', 'f')), "x\0")));
    }

    private void withParameter(List<List<Message>> steps) {
        var parameter = values.parameter();
        int format = random.nextInt(2);
        var value =
                values.oneIn(12)
                        ? int4(-1)
                        : counted(format == 0 ? parameter.text() : parameter.binary());
        extended(steps, "select $1::" + parameter.type(), format, List.of(value));
    }

    private void extended(
            List<List<Message>> steps, String sql, int format, List<String> arguments) {
        // A value must not meet the statement of another step, for whose type it is only noise.
        var statement = arguments.isEmpty() ? statement() : "typed" + steps.size();
        var portal = portal();
        var messages = new ArrayList<Message>();
        messages.add(parse(statement, sql));
        if (values.oneIn(3)) {
            messages.add(new Message('D', 'S' + statement + '\0'));
        }
        messages.add(bind(portal, statement, format, arguments, random.nextInt(2)));
        if (values.oneIn(2)) {
            messages.add(new Message('D', 'P' + portal + '\0'));
        }
        do {
            messages.add(execute(portal, random.nextInt(3)));
        } while (values.oneIn(4));
        for (var message : messages) {
            steps.add(List.of(message));
            if (values.oneIn(6)) {
                steps.add(
                        values.pick(
                                List.of(
                                        List.of(FLUSH, WAIT),
                                        List.of(FLUSH, WAIT),
                                        List.of(SYNC),
                                        List.of(single()),
                                        List.of(query(sql())))));
            }
        }
    }

    private List<Message> copyIn() {
        var format = values.pick("text", "csv", "binary");
        // PostgreSQL stores unchecked bytes from a COPY in SQL_ASCII, and then cannot read them.
        boolean namesEncoding = values.oneIn(6) || values.encoding().equals("SQL_ASCII");
        var sql =
                "copy wire.t (v) from stdin (format %s%s)"
                        .formatted(format, namesEncoding ? ", encoding 'WIN1252'" : "");
        var messages = new ArrayList<Message>();
        if (values.oneIn(2)) {
            messages.add(query(sql));
        } else {
            // No other step uses the name, and so none begins a COPY.
            var name = "copy" + random.nextInt(Integer.MAX_VALUE);
            messages.addAll(
                    List.of(
                            parse(name, sql),
                            bind(name, name, 0, List.of(), 0),
                            execute(name, 0),
                            values.pick(List.of(SYNC, FLUSH))));
        }
        if (values.oneIn(2)) {
            messages.add(WAIT);
        }
        var data = values.copyData(format);
        boolean fails = values.oneIn(6);
        if (fails) {
            // Both servers read ahead, so with bad data their buffers would decide on the error.
            data = format.equals("binary") ? "PGCOPY" : values.pick("", "a\nb", "a\n\\.\n");
        }
        int cut = random.nextInt(data.length() + 1);
        messages.add(new Message('d', data.substring(0, cut)));
        messages.add(new Message('d', data.substring(cut)));
        messages.add(fails ? new Message('f', values.letter() + '\0') : new Message('c', ""));
        return messages;
    }
}
