package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// No parameter is accepted and silently ignored.
class SettingEffectsTest {

    @Test
    void everyParameterThatASessionCanSet_isReadByTheCode_orListedInTheManual() throws IOException {
        var code = sources("..") + sources("../../server/src/main/java");
        var listed = new ArrayList<Pattern>();
        var names =
                Pattern.compile("`([a-z_.*]+)`")
                        .matcher(Files.readString(Path.of("../../docs/reference/settings.md")));
        while (names.find()) {
            listed.add(Pattern.compile(names.group(1).replace("*", ".*")));
        }
        var unread = new ArrayList<String>();
        var unlisted = new ArrayList<String>();
        for (var setting : SettingList.shown()) {
            var name = setting.name();
            if (SettingEffects.remark(name, setting.context()) != null) {
                if (listed.stream().noneMatch(pattern -> pattern.matcher(name).matches())) {
                    unlisted.add(name);
                }
            } else if (setting.context() == Setting.Context.USER
                    || setting.context() == Setting.Context.SUPERUSER) {
                if (!code.contains('"' + name + '"')) {
                    unread.add(name);
                }
            }
        }
        assertThat(unread).as("said to be obeyed, but never read").isEmpty();
        assertThat(unlisted).as("not obeyed, but missing in the manual").isEmpty();
    }

    private static String sources(String folder) throws IOException {
        var text = new StringBuilder();
        try (var files = Files.walk(Path.of(folder))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                if (file.toString().contains("src/main/java")
                        && !file.endsWith("SettingEffects.java")) {
                    text.append(Files.readString(file));
                }
            }
        }
        return text.toString();
    }
}
