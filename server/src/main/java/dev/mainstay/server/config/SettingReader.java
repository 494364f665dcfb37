package dev.mainstay.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a [WrittenValue] its meaning, and warns where the meaning may surprise.
///
/// A value means what it says, with one exception. Versions up to 0.3 misread some paths, and a
/// node's data or key may therefore be at the misread path. That path then stays in use: an empty
/// node in the intended folder would look like the loss of all data.
///
/// @param plain the [earlier reading][ConfigFile#parsePlain] of the whole file, if there is one
/// @param folder where relative paths start
record SettingReader(
        Config config, @Nullable Config plain, Path folder, Consumer<String> warnings) {

    /// Returns the validated value of a setting that is set.
    Object read(NodeSetting setting) throws BadConfig {
        var kind = setting.kind();
        try {
            var written = new WrittenValue(config, setting.key());
            return kind instanceof SettingType.Text text
                            && text.meaning() == SettingType.Meaning.PATH
                    ? path(setting, written)
                    : value(kind, written);
        } catch (ConfigException.WrongType _) {
            throw new BadConfig(
                    WrittenValue.describe(config, setting.key()) + ": " + kind.requirement());
        }
    }

    private Object value(SettingType kind, WrittenValue written) throws BadConfig {
        // Neither a number nor a name contains `//` or `#`, so these begin a comment.
        var hocon = written.hoconText();
        var value = hocon == null ? null : kind.read(hocon, false);
        if (hocon == null || value == null) {
            return valid(kind, written);
        }
        if (kind instanceof SettingType.Text && written.isMarked()) {
            warnings.accept(
                    "%s is read as %s: put a blank before the comment".formatted(written, hocon));
        } else if (hocon.matches("[\\d.]+[kMGT]B") && !value.equals(kind.read(hocon, true))) {
            warnings.accept(
                    "%s is %s bytes. For PostgreSQL's powers of 1024, write '%s' in single quotes"
                            .formatted(written, value, hocon));
        }
        return value;
    }

    private static Object valid(SettingType kind, WrittenValue written) throws BadConfig {
        var value = kind.read(written.text(), written.isQuoted());
        if (value == null) {
            throw written.refusal(kind.requirement());
        }
        return value;
    }

    private String path(NodeSetting setting, WrittenValue written) throws BadConfig {
        var key = setting.key();
        var earlier =
                plain == null
                        ? written.hoconText()
                        : plain.hasPath(key) ? plain.getString(key) : setting.defaultValue();
        var used = usedPath(key, earlier);
        String advice;
        try {
            var text = (String) valid(setting.kind(), written);
            if (text.startsWith("~/")) {
                throw written.refusal("~ is not expanded; write the whole path");
            } else if (text.contains("\uFFFD")) {
                throw written.refusal("the path is not in UTF-8; save the file as UTF-8");
            } else if (!written.isQuoted()
                    && Stream.of(text.split("\\h"))
                            .anyMatch(word -> !word.equals(text) && beginsLine(word))) {
                throw written.refusal("the value is missing, or runs into the next setting");
            }
            var meant = folder.resolve(text).normalize();
            if (used == null || used.equals(meant)) {
                return text;
            }
            advice = ", or stop the node and move what is there to " + meant;
        } catch (BadConfig | InvalidPathException e) {
            if (used == null) {
                throw e instanceof BadConfig bad
                        ? bad
                        : written.refusal(String.valueOf(e.getMessage()));
            }
            advice = "";
        }
        warnings.accept(
                "%s: %s stays in use, as earlier versions read this value. Write %s = %s%s"
                        .formatted(
                                written,
                                used,
                                key,
                                ConfigUtil.quoteString(used.toString()),
                                advice));
        return used.toString();
    }

    private static boolean beginsLine(String word) {
        return word.matches("include(_if_exists)?") || NodeSettings.all().containsKey(word);
    }

    /// Returns the path that HOCON's reading names, if a node's data or the setting's file is
    /// there.
    private @Nullable Path usedPath(String key, @Nullable String hoconText) {
        if (hoconText == null || hoconText.isEmpty()) {
            return null;
        }
        try {
            var path = folder.resolve(hoconText).normalize();
            var signs =
                    key.equals("node.directory")
                            ? Stream.of("identity", "bootstrap", "removed").map(path::resolve)
                            : Stream.of(path);
            return signs.anyMatch(Files::isRegularFile) ? path : null;
        } catch (InvalidPathException _) {
            return null;
        }
    }
}
