package dev.mainstay.sql.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.RoleKey;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Values of type `aclitem` that name their roles, as releases up to 0.3 store them.
class OldAclItemsTest {
    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @BeforeEach
    void storeNames() {
        ask("create role ann");
        ask("create role bob");
        new OldData(server).dropAll(RoleKey.class);
        ask("create table t (a aclitem default 'ann=w/bob')");
        ask("insert into t values ('ann=r/bob')");
        ask("alter table t add b aclitem[] default '{bob=d/ann}'");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @Test
    void aName_thatNoRoleHadAtTheUpgrade_stays() {
        assertThat(ask("alter role ann rename to anna")).isEqualTo("ALTER ROLE");
        assertThat(ask("drop role bob")).isEqualTo("DROP ROLE");
        new OldData(server).dropAll(RoleKey.class);
        assertThat(ask("table t")).isEqualTo("ann=r/bob|{bob=d/ann}");
        assertThat(ask("insert into t default values returning *"))
                .isEqualTo("ann=w/bob|{bob=d/ann}");
    }

    @Test
    void oldValues_followTheirRoles_afterTheUpgrade() {
        ask("alter role ann rename to other");
        ask("alter role bob rename to ann");
        ask("alter role other rename to bob");
        assertThat(ask("table t")).isEqualTo("bob=r/ann|{ann=d/bob}");
        assertThat(ask("select a = 'bob=r/ann', a = 'ann=r/bob', b @> 'ann=d/bob'::aclitem from t"))
                .isEqualTo("t|f|t");
        assertThat(ask("insert into t default values returning a")).isEqualTo("bob=w/ann");
    }

    @Test
    void anOldValue_showsTheOidOfADroppedRole() {
        var oid = ask("select 'ann'::regrole::oid");
        ask("drop role ann");
        ask("create role ann");
        assertThat(ask("select a, a = 'ann=r/bob' from t")).isEqualTo(oid + "=r/bob|f");
    }

    @Test
    void uncheckedText_isNormalized_orElseKept() {
        Codec codec = Types.get(Oids.ACLITEM).codec();
        var normal = codec.load("ann=rw/postgres".getBytes(UTF_8));
        assertThat(codec.load("user \"ann\"=wr".getBytes(UTF_8))).isEqualTo(normal);
        assertThat(codec.store(normal)).asString(UTF_8).isEqualTo("ann=rw/postgres");
        assertThat(codec.format(codec.load("no item".getBytes(UTF_8)), Formats.DEFAULT))
                .isEqualTo("no item");
    }
}
