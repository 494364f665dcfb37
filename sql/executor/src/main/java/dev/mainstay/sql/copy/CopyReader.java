package dev.mainstay.sql.copy;

import dev.mainstay.sql.copy.CopyOptions.Header;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.type.Formats;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the data of COPY FROM into rows of typed values. [#explain] adds the line and column to
/// an error.
public final class CopyReader implements Rows.Once {

    /// Longer values are truncated in error messages.
    private static final int SHOWN_MAX = 100;

    private final String table;
    private final CopyOptions options;
    private final List<CopyColumn> columns;
    private final Formats formats;
    private final @Nullable Object[] row;

    private final LineReader lines;
    private final FieldReader fields;
    private final @Nullable BinaryReader binary;

    private final @Nullable SkippedRows skipped;
    private DomainCheck domains = (_, _) -> {};

    private boolean hasBegun;

    /// The column and the value that are being parsed, for error messages.
    private @Nullable CopyColumn column;

    private @Nullable String value;

    public CopyReader(
            String table,
            CopyOptions options,
            List<CopyColumn> columns,
            CopySource source,
            Formats formats) {
        this.table = table;
        this.options = options;
        this.columns = columns;
        this.formats = formats;
        this.row = new @Nullable Object[columns.size()];
        this.lines = new LineReader(source, options);
        this.fields = new FieldReader(options);
        this.binary = options.isBinary() ? new BinaryReader(source) : null;
        var tolerance = options.tolerance();
        skipped =
                tolerance == null ? null : new SkippedRows(tolerance, formats.names()::sendNotice);
    }

    /// Has ON_ERROR ignore skip the rows with a value that its column's domain refuses.
    public void setDomainCheck(DomainCheck check) {
        domains = check;
    }

    /// Reads `\.` as PostgreSQL 18 does: it is data in CSV, and must be alone on a line of text.
    public void useEndMarkerOf18() {
        lines.useEndMarkerOf18();
    }

    public boolean hasDefaultMarker() {
        return options.defaultText() != null;
    }

    /// Returns whether a field of the last row, which is null, asks for its column's default.
    public boolean isDefault(int field) {
        return fields.isDefault(field);
    }

    /// Tells the client how many rows were skipped.
    public void finish() {
        if (skipped != null) {
            skipped.report();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        // The last row may have large values.
        Arrays.fill(row, null);
        if (binary != null) {
            return nextBinary(binary);
        }
        if (!hasBegun) {
            hasBegun = true;
            // In a dump, which is text without a header, U+FEFF belongs to the first value.
            if (options.isCsv() || options.header() != Header.NONE) {
                lines.skipByteOrderMark();
            }
            if (options.header() != Header.NONE && lines.next()) {
                checkHeader();
            }
        }
        while (lines.next()) {
            if (readRow()) {
                return row;
            }
        }
        return null;
    }

    /// Parses the current line. Returns false if the row is skipped.
    private boolean readRow() {
        var texts = readFields();
        if (texts.size() > columns.size() && !isEmptyLine(texts)) {
            throw LineReader.bad("extra data after last expected column");
        }
        for (int i = 0; i < row.length; i++) {
            if (i >= texts.size()) {
                throw LineReader.bad("missing data for column \"" + columns.get(i).name() + "\"");
            }
            var text = texts.set(i, null);
            if (fields.isDefault(i)) {
                row[i] = null;
            } else if (skipped == null) {
                row[i] = read(columns.get(i), text);
            } else if (!tryRead(i, text, skipped)) {
                return false;
            }
        }
        return true;
    }

    private boolean tryRead(int field, @Nullable String text, SkippedRows counter) {
        boolean isParsed = false;
        try {
            row[field] = read(columns.get(field), text);
            isParsed = true;
            domains.check(field, row);
            return true;
        } catch (SqlException e) {
            // An error in the expression of a domain's constraint is no verdict on the value.
            boolean isRefusal =
                    isParsed
                            ? e.state() == SqlState.CHECK_VIOLATION
                                    || e.state() == SqlState.NOT_NULL_VIOLATION
                            : SkippedRows.isOfValue(e);
            if (!isRefusal) {
                throw e;
            }
            counter.add(lines.number(), columns.get(field).name(), text == null ? null : cut(text));
            column = null;
            value = null;
            return false;
        }
    }

    private List<@Nullable String> readFields() {
        var line = lines.buffer();
        int from = lines.from();
        int to = lines.to();
        return lines.releaseLargeLine()
                ? fields.readInPlace(line, from, to)
                : fields.read(line, from, to);
    }

    /// Whether this is the empty line that stands for a row of a table without columns.
    private boolean isEmptyLine(List<@Nullable String> texts) {
        return columns.isEmpty() && texts.size() == 1 && lines.from() == lines.to();
    }

    private @Nullable Object read(CopyColumn reading, @Nullable String field) {
        var text = field;
        if (options.isCsv()) {
            if (text == null && CopyOptions.includes(options.forceNotNull(), reading.name())) {
                text = options.nullText();
            } else if (options.nullText().equals(text)
                    && CopyOptions.includes(options.forceNull(), reading.name())) {
                text = null;
            }
        }
        if (text == null) {
            return null;
        }
        column = reading;
        value = text;
        var read = reading.type().codec().parse(text, reading.typmod(), formats);
        column = null;
        value = null;
        return read;
    }

    private @Nullable Object @Nullable [] nextBinary(BinaryReader reader) {
        if (!reader.next(columns.size())) {
            return null;
        }
        for (int i = 0; i < row.length; i++) {
            column = columns.get(i);
            var bytes = reader.field();
            row[i] =
                    bytes == null
                            ? null
                            : column.type().codec().decode(bytes, column.typmod(), formats);
        }
        column = null;
        return row;
    }

    private void checkHeader() {

        if (options.header() != Header.MATCH) {
            return;
        }
        var names = fields.read(lines.buffer(), lines.from(), lines.to());
        if (names.size() != columns.size()) {
            throw LineReader.bad(
                    "wrong number of fields in header line: got "
                            + names.size()
                            + ", expected "
                            + columns.size());
        }
        for (int i = 0; i < names.size(); i++) {
            var expected = columns.get(i).name();
            var name = names.get(i);
            if (!expected.equals(name)) {
                throw LineReader.bad(
                        "column name mismatch in header line field "
                                + (i + 1)
                                + ": got "
                                + (name == null
                                        ? "null value (\"" + options.nullText() + "\")"
                                        : "\"" + name + "\"")
                                + ", expected \""
                                + expected
                                + "\"");
            }
        }
    }

    /// Returns the error with a context that names the position in the data.
    public SqlException explain(SqlException error) {
        boolean isOfClient =
                error.state() == SqlState.QUERY_CANCELED
                        || error.state() == SqlState.PROTOCOL_VIOLATION;
        return error.withWhere(place(isOfClient))
                .aboutColumns(columns.stream().map(CopyColumn::name));
    }

    private String place(boolean isBrief) {
        long line = binary == null ? Math.max(1, lines.number()) : binary.number();
        var text = "COPY " + table + ", line " + line;
        var at = column;
        if (at != null) {
            text += ", column " + at.name();
            return value == null || binary != null ? text : text + ": \"" + cut(value) + "\"";
        }
        if (binary != null || isBrief || !lines.isComplete()) {
            return text;
        }
        int length = Math.clamp(lines.to() - lines.from(), 0, LineReader.HEAD);
        var shown = new String(lines.buffer(), lines.from(), length, StandardCharsets.UTF_8);
        return text + ": \"" + cut(shown) + "\"";
    }

    private static String cut(String text) {
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
    }

    @Override
    public void close() {}
}
