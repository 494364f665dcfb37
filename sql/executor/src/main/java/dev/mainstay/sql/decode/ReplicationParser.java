package dev.mainstay.sql.decode;

import dev.mainstay.sql.decode.plugin.PluginOption;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.setting.LsnSetting;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the commands of the replication protocol, like PostgreSQL's `repl_gram.y`. Their keywords
/// are in upper case only.
public final class ReplicationParser {

    private static final Pattern COMMAND =
            Pattern.compile(
                    "\\s*+(IDENTIFY_SYSTEM|(?:CREATE|ALTER|DROP|READ)_REPLICATION_SLOT|START_REPLICATION|TIMELINE_HISTORY|BASE_BACKUP)(?![\\w$])");

    private static final Pattern LSN = Pattern.compile("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}");
    private static final Pattern WORD = Pattern.compile("[A-Za-z_\\P{ASCII}][\\w$\\P{ASCII}]*+");
    private static final Pattern NUMBER = Pattern.compile("[0-9]++");
    private static final Pattern QUOTED_NAME = Pattern.compile("(?:\"[^\"]*+\")++");
    private static final Pattern STRING = Pattern.compile("(?:'[^']*+')++");

    private final String text;
    private int at;

    private ReplicationParser(String text, int at) {
        this.text = text;
        this.at = at;
    }

    /// Returns the command, or null if the text is SQL.
    public static @Nullable ReplicationCommand parse(String text) {
        var start = COMMAND.matcher(text);
        if (!start.lookingAt()) {
            return null;
        }
        var parser = new ReplicationParser(text, start.end());
        var command = parser.command(start.group(1));
        parser.accept(';');
        if (parser.skipBlanks() < text.length()) {
            throw syntaxError();
        }
        return command;
    }

    private ReplicationCommand command(String keyword) {
        return switch (keyword) {
            case "IDENTIFY_SYSTEM" -> new ReplicationCommand.IdentifySystem();
            case "CREATE_REPLICATION_SLOT" -> createSlot();
            case "DROP_REPLICATION_SLOT" -> new ReplicationCommand.DropSlot(name(), accept("WAIT"));
            case "ALTER_REPLICATION_SLOT" -> alterSlot();
            case "READ_REPLICATION_SLOT" -> new ReplicationCommand.ReadSlot(name());
            case "START_REPLICATION" -> start();
            default -> throw physicalReplication();
        };
    }

    /// Returns the error for any part of the protocol that ships PostgreSQL's files or WAL.
    public static SqlException physicalReplication() {
        return SqlErrors.notSupported("physical replication is not supported")
                .withHint(
                        "For logical replication, connect with replication=database. For a standby,"
                                + " add a member; for a backup, use mainstay backup.");
    }

    private ReplicationCommand start() {
        var slot = accept("SLOT") ? name() : null;
        if (!accept("LOGICAL")) {
            throw physicalReplication();
        }
        var lsn = take(LSN);
        if (slot == null || lsn == null) {
            throw syntaxError();
        }
        return new ReplicationCommand.Start(
                slot, LsnSetting.parse(lsn), accept('(') ? options(false) : List.of());
    }

    private ReplicationCommand createSlot() {
        var name = name();
        boolean isTemporary = accept("TEMPORARY");
        boolean isLogical = accept("LOGICAL");
        if (!isLogical && !accept("PHYSICAL")) {
            throw syntaxError();
        }
        var plugin = isLogical ? name() : null;
        var snapshot = ReplicationCommand.Snapshot.EXPORT;
        boolean reservesWal = false;
        boolean isTwoPhase = false;
        boolean isFailover = false;
        var given = new HashSet<String>();
        for (var option : accept('(') ? options(true) : legacyOptions()) {
            switch (option.name()) {
                case "snapshot" -> snapshot = snapshot(option.text());
                case "reserve_wal" -> reservesWal = option.isOn();
                case "two_phase" -> isTwoPhase = option.isOn();
                case "failover" -> isFailover = option.isOn();
                default -> throw SqlErrors.internal("unrecognized option: " + option.name());
            }
            if (!given.add(option.name()) || isLogical == option.name().equals("reserve_wal")) {
                throw StatementErrors.conflictingOptions();
            }
        }
        return new ReplicationCommand.CreateSlot(
                name, isTemporary, plugin, snapshot, reservesWal, isTwoPhase, isFailover);
    }

    private ReplicationCommand alterSlot() {
        var name = name();
        if (!accept('(')) {
            throw syntaxError();
        }
        var flags = new HashMap<String, Boolean>();
        for (var option : options(true)) {
            if (!List.of("two_phase", "failover").contains(option.name())) {
                throw SqlErrors.internal("unrecognized option: " + option.name());
            }
            if (flags.put(option.name(), option.isOn()) != null) {
                throw StatementErrors.conflictingOptions();
            }
        }
        return new ReplicationCommand.AlterSlot(
                name, flags.get("two_phase"), flags.get("failover"));
    }

    private static ReplicationCommand.Snapshot snapshot(String value) {
        return switch (value) {
            case "export" -> ReplicationCommand.Snapshot.EXPORT;
            case "use" -> ReplicationCommand.Snapshot.USE;
            case "nothing" -> ReplicationCommand.Snapshot.NOTHING;
            default ->
                    throw SqlErrors.invalidParameter(
                            "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \""
                                    + value
                                    + "\"");
        };
    }

    /// Parses the options as PostgreSQL 14 and older write them.
    private List<PluginOption> legacyOptions() {
        var options = new ArrayList<PluginOption>();
        for (var word = take(WORD); word != null; word = take(WORD)) {
            Interrupts.check();
            options.add(
                    switch (word) {
                        case "EXPORT_SNAPSHOT" -> new PluginOption("snapshot", "export");
                        case "NOEXPORT_SNAPSHOT" -> new PluginOption("snapshot", "nothing");
                        case "USE_SNAPSHOT" -> new PluginOption("snapshot", "use");
                        case "RESERVE_WAL" -> new PluginOption("reserve_wal", null);
                        case "TWO_PHASE" -> new PluginOption("two_phase", null);
                        default -> throw syntaxError();
                    });
        }
        return options;
    }

    /// Parses a list of options after its opening parenthesis.
    ///
    /// @param allowsBareValues whether a value may be a name or a number
    private List<PluginOption> options(boolean allowsBareValues) {
        var options = new ArrayList<PluginOption>();
        do {
            Interrupts.check();
            var name = name();
            var value = unquoted(take(STRING));
            if (value == null && allowsBareValues) {
                var number = take(NUMBER);
                value =
                        number == null
                                ? optionalName()
                                : Map.of("0", "off", "1", "on").getOrDefault(number, number);
            }
            options.add(new PluginOption(name, value));
        } while (accept(','));
        if (!accept(')')) {
            throw syntaxError();
        }
        return options;
    }

    private String name() {
        var name = optionalName();
        if (name == null) {
            throw syntaxError();
        }
        return name;
    }

    private @Nullable String optionalName() {
        var word = take(WORD);
        var name = word == null ? unquoted(take(QUOTED_NAME)) : word.toLowerCase(Locale.ROOT);
        // The type `name` cuts a long identifier, as PostgreSQL's lexer does.
        return name == null
                ? null
                : Types.get(Oids.NAME).codec().parse(name, -1, Formats.DEFAULT).toString();
    }

    private static @Nullable String unquoted(@Nullable String quoted) {
        if (quoted == null) {
            return null;
        }
        var quote = quoted.substring(0, 1);
        return quoted.substring(1, quoted.length() - 1).replace(quote + quote, quote);
    }

    private boolean accept(String keyword) {
        int before = at;
        if (keyword.equals(take(WORD))) {
            return true;
        }
        at = before;
        return false;
    }

    private boolean accept(char symbol) {
        boolean isNext = skipBlanks() < text.length() && text.charAt(at) == symbol;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private @Nullable String take(Pattern token) {
        var match = token.matcher(text).region(skipBlanks(), text.length());
        if (!match.lookingAt()) {
            return null;
        }
        at = match.end();
        return match.group();
    }

    private int skipBlanks() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static SqlException syntaxError() {
        return SqlErrors.syntax("syntax error");
    }
}
