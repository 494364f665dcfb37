package dev.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeSettingsTest {

    @Test
    void everySetting_isDocumented() {
        assertThat(NodeSettings.all()).isNotEmpty();
        for (var setting : NodeSettings.all().values()) {
            assertThat(setting.key()).matches("[a-z]+(\\.[a-z0-9_]+)+");
            assertThat(setting.description()).as(setting.key()).endsWith(".").contains(" ");
            assertThat(setting.shownDefault()).as(setting.key()).isNotBlank();
            assertThat(setting.range()).as(setting.key()).isNotBlank();
            assertThat(setting.type()).as(setting.key()).isNotBlank();
        }
    }

    @Test
    void everyDefault_isInItsRange_andReadsBackTheSame() throws BadConfig {
        for (var setting : NodeSettings.all().values()) {
            if (setting.defaultValue() != null) {
                ConfigLoader.check(Map.of(setting.key(), setting.defaultValue()));
            }
        }
    }

    @Test
    void theEndsOfARange_areWrittenSoThatTheyAreAccepted() throws BadConfig {
        for (var setting : NodeSettings.all().values()) {
            if (!(setting.kind() instanceof SettingType.Text)) {
                for (var end : setting.range().split(" to ", -1)) {
                    ConfigLoader.check(Map.of(setting.key(), end));
                }
            }
        }
    }

    @Test
    void everySettingThatIsSet_changesTheConfiguration() throws BadConfig {
        var usual = Map.<String, Object>of("node.name", "n0", "cluster.peers", "db1");
        var before = load(usual);
        var values =
                Map.ofEntries(
                        Map.entry("node.name", "other"),
                        Map.entry("node.directory", "/else"),
                        Map.entry("extensions.path", "one:/two"),
                        Map.entry("cluster.initial_postgres_version", "15"),
                        Map.entry("startup.warm_up", "false"),
                        Map.entry("memory.bypass_caches", "true"),
                        Map.entry("node.group", "00000000000000ff"),
                        Map.entry("listen.host", "localhost"),
                        Map.entry("advertise.host", "db1"),
                        Map.entry("security.tls.certificate", "node.crt"),
                        Map.entry("security.tls.key", "node.key"),
                        Map.entry("security.tls.client_ca", "ca.crt"),
                        Map.entry("security.tls.member_ca", "members.crt"),
                        Map.entry("security.tls.member_hosts", "db4,db5"),
                        Map.entry("security.tls.revoked", "revoked.crl"),
                        Map.entry("security.tls.http", "true"),
                        Map.entry("security.insecure", "true"),
                        Map.entry("archive.key_file", "archive.key"),
                        Map.entry("archive.trial", "true"),
                        Map.entry("security.tls.sql_optional", "true"),
                        Map.entry("cluster.peers", "db1,db2"),
                        Map.entry("cluster.secret_file", "secret"),
                        Map.entry("cluster.create", "false"),
                        Map.entry("cluster.standby_of", "db4"),
                        Map.entry("archive.s3.endpoint", "http://127.0.0.1:9000"),
                        Map.entry("archive.s3.region", "eu-west-1"),
                        Map.entry("archive.s3.path_style", "false"),
                        Map.entry("archive.s3.credentials_file", "s3"),
                        Map.entry("archive.s3.credentials", "web_identity"),
                        Map.entry("archive.s3.credentials_endpoint", "http://127.0.0.1:9001"),
                        Map.entry("archive.s3.role_arn", "arn:aws:iam::1:role/db"),
                        Map.entry("archive.s3.web_identity_token_file", "token"),
                        Map.entry("security.hba_file", "pg_hba.conf"),
                        Map.entry("security.tls.required", "false"));
        for (var setting : NodeSettings.all().values()) {
            var changed = new HashMap<>(usual);
            changed.put(
                    setting.key(),
                    setting.kind() instanceof SettingType.Text
                            ? values.get(setting.key())
                            : setting.range().split(" to ", -1)[0]);

            assertThat(load(changed)).as(setting.key()).isNotEqualTo(before);
        }
    }

    private static NodeConfig load(Map<String, Object> values) throws BadConfig {
        return ConfigLoader.load(values, Path.of("/etc/mainstay"));
    }
}
