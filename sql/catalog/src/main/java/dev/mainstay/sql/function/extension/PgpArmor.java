package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.bcpg.CRC24;
import org.jspecify.annotations.Nullable;

/// OpenPGP's ASCII armor, with pgcrypto's line length. Bouncy Castle's streams have another length,
/// and change the order of the headers.
///
/// @param body the Base64 text with its checksum
record PgpArmor(List<String> headers, String body) {

    private static final int LINE = 76;
    private static final Pattern BEGIN = Pattern.compile("(?md)^-----BEGIN[^-\n]*+-----\r?\n");
    private static final Pattern END = Pattern.compile("(?md)^-----END[^-\n]*+-----\r?$");

    static String encode(byte[] data, String headerLines) {
        NodeHeap.OF_PROCESS.need(data.length, 4);
        return "-----BEGIN PGP MESSAGE-----\n"
                + headerLines
                + "\n"
                + Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(data)
                + (data.length == 0 ? "=" : "\n=")
                + checksum(data)
                + "\n-----END PGP MESSAGE-----\n";
    }

    static String headerLines(PgArray keys, PgArray values) {
        if (keys.dimensions() > 1 || keys.dimensions() != values.dimensions()) {
            throw SqlErrors.arraySubscript("wrong number of array subscripts");
        }
        if (keys.elements().length != values.elements().length) {
            throw SqlErrors.arraySubscript("mismatched array dimensions");
        }
        var lines = new StringBuilder();
        for (int i = 0; i < keys.elements().length; i++) {
            var key = headerPart(keys.elements()[i], "key");
            if (key.contains(": ")) {
                throw SqlErrors.invalidParameter("header key must not contain \": \"");
            }
            var value = headerPart(values.elements()[i], "value");
            ValueLimit.check((long) lines.length() + key.length() + value.length());
            lines.append(key).append(": ").append(value).append('\n');
        }
        return lines.toString();
    }

    private static String headerPart(@Nullable Object element, String part) {
        Interrupts.check();
        if (!(element instanceof String text)) {
            throw SqlErrors.nullNotAllowed("null value not allowed for header " + part);
        }
        if (Texts.byteLength(text) != text.length()) {
            throw SqlErrors.invalidParameter(
                    "header " + part + " must not contain non-ASCII characters");
        }
        if (text.contains("\n")) {
            throw SqlErrors.invalidParameter("header " + part + " must not contain newlines");
        }
        return text;
    }

    static PgpArmor parse(String text) {
        var begin = BEGIN.matcher(text);
        var end = END.matcher(text);
        if (!begin.find() || !end.find(begin.end())) {
            throw corrupt();
        }
        NodeHeap.OF_PROCESS.need(text.length(), 4);
        var inside = text.substring(begin.end(), end.start()).replace("\r", "");
        var lines = Arrays.asList(ValueLimit.split(inside, "\n"));
        int blank = lines.indexOf("");
        return new PgpArmor(
                lines.subList(0, blank), String.join("\n", lines.subList(blank, lines.size())));
    }

    byte[] decode() {
        int mark = body.lastIndexOf('=');
        try {
            var data =
                    Base64.getDecoder()
                            .decode(body.substring(0, Math.max(mark, 0)).replaceAll("\\s", ""));
            if (mark < 0 || !body.startsWith(checksum(data), mark + 1)) {
                throw corrupt();
            }
            return data;
        } catch (IllegalArgumentException _) {
            throw corrupt();
        }
    }

    Iterator<@Nullable Object> headerRows() {
        var types = List.of(Types.get(Oids.TEXT), Types.get(Oids.TEXT));
        var rows = new CheckedList<@Nullable Object>();
        for (var line : headers) {
            var parts = line.split(": ", 2);
            if (parts.length < 2) {
                throw corrupt();
            }
            rows.add(new PgRecord(Oids.RECORD, types, new Object[] {parts[0], parts[1]}));
        }
        return rows.iterator();
    }

    private static String checksum(byte[] data) {
        var crc = new CRC24();
        for (byte next : data) {
            Interrupts.check();
            crc.update(next & 0xFF);
        }
        int sum = crc.getValue();
        return Base64.getEncoder()
                .encodeToString(new byte[] {(byte) (sum >> 16), (byte) (sum >> 8), (byte) sum});
    }

    private static SqlException corrupt() {
        return CipherErrors.of("Corrupt ascii-armor");
    }
}
