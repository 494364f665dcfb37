package dev.mainstay.jepsen.schedules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// A session over PostgreSQL's protocol. Unlike a driver, it can leave a portal half read.
final class WireSession implements AutoCloseable {
    private static final int PROTOCOL = 196_608;
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final String PORTAL = "p";
    private static final Pattern EXECUTE = Pattern.compile("execute (\\d+) of (.*)");
    private static final Pattern RESUME = Pattern.compile("resume (\\d+)");

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private int processId;

    WireSession(int port, String database, String options) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        writeBody(PROTOCOL, "user", "postgres", "database", database, "options", options, "");
        var signOn = readOutcome();
        if (signOn.isError()) {
            socket.close();
            throw new IOException("cannot connect to port %d: %s".formatted(port, signOn));
        }
    }

    int processId() {
        return processId;
    }

    /// Runs SQL, `execute N of SQL` or `resume N`. A lost connection is the outcome 08006.
    StepOutcome run(String text) {
        try {
            send(text);
            return readOutcome();
        } catch (IOException e) {
            return StepOutcome.error("08006", e.toString());
        }
    }

    /// The sorted rows of a statement that must succeed.
    List<String> rows(String text) throws IOException {
        var outcome = run(text);
        if (outcome.isError()) {
            throw new IOException("%s: %s".formatted(text.lines().findFirst().orElse(""), outcome));
        }
        return outcome.rows();
    }

    private void send(String text) throws IOException {
        var execute = EXECUTE.matcher(text);
        var resume = RESUME.matcher(text);
        if (execute.matches()) {
            write('C', "P" + PORTAL);
            write('P', "", execute.group(2), (short) 0);
            write('B', PORTAL, "", (short) 0, (short) 0, (short) 0);
            write('E', PORTAL, Integer.valueOf(execute.group(1)));
            write('S');
        } else if (resume.matches()) {
            write('E', PORTAL, Integer.valueOf(resume.group(1)));
            write('S');
        } else {
            write('Q', text);
        }
    }

    private void write(char type, Object... fields) throws IOException {
        out.writeByte(type);
        writeBody(fields);
    }

    private void writeBody(Object... fields) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var body = new DataOutputStream(bytes);
        for (var field : fields) {
            switch (field) {
                case Integer number -> body.writeInt(number);
                case Short number -> body.writeShort(number);
                default -> body.write((field + "\0").getBytes(UTF_8));
            }
        }
        out.writeInt(bytes.size() + Integer.BYTES);
        bytes.writeTo(out);
    }

    private StepOutcome readOutcome() throws IOException {
        out.flush();
        var rows = new ArrayList<String>();
        var outcome = StepOutcome.success("", rows);
        while (true) {
            char type = (char) in.readByte();
            var body = ByteBuffer.wrap(in.readNBytes(in.readInt() - Integer.BYTES));
            switch (type) {
                case 'K' -> processId = body.getInt();
                case 'D' -> rows.add(row(body));
                case 'C' -> outcome = StepOutcome.success(string(body), rows);
                case 's' -> outcome = StepOutcome.success("suspended", rows);
                case 'E' -> {
                    var state = field(body, 'C');
                    // The detail of a deadlock names its locks.
                    var detail = state.equals("40P01") ? " " + field(body, 'D') : "";
                    outcome = StepOutcome.error(state, field(body, 'M') + detail);
                    if (field(body, 'S').equals("FATAL")) {
                        return outcome;
                    }
                }
                case 'Z' -> {
                    return outcome;
                }
                default -> {
                    // Notices, settings and descriptions are not compared.
                }
            }
        }
    }

    private static String row(ByteBuffer body) {
        var values = new StringJoiner("|");
        for (int left = body.getShort(); left > 0; left--) {
            int length = body.getInt();
            var value = new byte[Math.max(length, 0)];
            body.get(value);
            values.add(length < 0 ? "null" : new String(value, UTF_8));
        }
        return values.toString();
    }

    private static String field(ByteBuffer error, char wanted) {
        error.rewind();
        for (byte code = error.get(); code != 0; code = error.get()) {
            var value = string(error);
            if (code == wanted) {
                return value;
            }
        }
        return "";
    }

    private static String string(ByteBuffer body) {
        var bytes = new ByteArrayOutputStream();
        for (byte next = body.get(); next != 0; next = body.get()) {
            bytes.write(next);
        }
        return bytes.toString(UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
