package dev.mainstay.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.MonitorAccess;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Access to the HTTP port from other machines; nothing is sent over the network.
class HttpAccessTest {

    private static final InetAddress FAR = InetAddress.ofLiteral("192.0.2.1");

    @TempDir Path folder;

    private int status(
            MonitorAccess monitors,
            @Nullable Tls tls,
            X509Certificate @Nullable [] shown,
            @Nullable String authorization)
            throws InterruptedException {
        var security = new NodeConfig.Security(folder, folder, folder, true, true);
        var objection =
                new HttpAccess(security, monitors, tls)
                        .denial(new HttpAccess.Caller(FAR, shown, authorization, null));
        return objection == null ? 200 : objection.status();
    }

    private static X509Certificate[] chain(Tls.Pems files) throws IOException {
        var keys = Tls.open(files).keys();
        return keys.getCertificateChain(keys.chooseClientAlias(new String[] {"EC"}, null, null));
    }

    @Test
    void withoutUsers_onlyACertificateWillDo_untilItIsRevoked() throws Exception {
        var ours = new OwnAuthority(folder);
        var tls = Tls.open(ours.first());
        var client = ours.client("mon");
        var token =
                new X509Certificate[] {ours.authority().token(Duration.ofHours(1)).certificate()};

        assertThat(status(MonitorAccess.ANYBODY, null, null, null)).isEqualTo(403);
        assertThat(status(MonitorAccess.ANYBODY, tls, null, null)).isEqualTo(403);
        assertThat(status(MonitorAccess.ANYBODY, tls, token, null)).isEqualTo(403);
        assertThat(status(MonitorAccess.ANYBODY, tls, chain(client), null)).isEqualTo(200);
        ours.revoke(client, tls);
        assertThat(status(MonitorAccess.ANYBODY, tls, chain(client), null)).isEqualTo(403);
    }

    @Test
    void withUsers_aPasswordWillDo_butNotInPlainText() throws Exception {
        var tls = Tls.open(new OwnAuthority(folder).first());
        MonitorAccess users = (authorization, _, _) -> "right".equals(authorization);

        assertThat(status(users, tls, null, "right")).isEqualTo(200);
        assertThat(status(users, tls, null, "wrong")).isEqualTo(401);
        assertThat(status(users, null, null, "right")).isEqualTo(403);
    }
}
