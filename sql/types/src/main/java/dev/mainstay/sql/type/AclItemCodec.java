package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.function.Function;

/// The codec of `aclitem`. A value is the `String` of [AclItem#value], which names roles by their
/// keys. Without [ObjectNames#aclRoles], as in stored SQL and statistics, the text is the value.
///
/// Releases up to 0.3 stored any text unchecked. A text that is no item stays as it is. They also
/// gave clients the text as the binary format, which PostgreSQL lacks, and clients still get it.
final class AclItemCodec implements Codec {

    /// The oid of the grantor of an item that names none.
    private static final String SUPERUSER = "10";

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var roles = formats.names().aclRoles();
        if (roles == null) {
            return rewritten(text, AclItemCodec::completed);
        }
        var item = AclItem.parse(text, roles::key);
        if (!item.grantor().isEmpty()) {
            return item.value();
        }
        var warning = "defaulting grantor to user ID " + SUPERUSER;
        formats.names().sendNotice(Notice.warning(SqlState.INVALID_GRANTOR, warning));
        return new AclItem(item.grantee(), roles.key(roles.name(SUPERUSER)), item.rights()).value();
    }

    /// Returns the value for an unchecked item, which may lack its grantor.
    private static String completed(AclItem item) {
        var grantor = item.grantor().isEmpty() ? "postgres" : item.grantor();
        return new AclItem(item.grantee(), grantor, item.rights()).value();
    }

    private static String rewritten(String text, Function<AclItem, String> form) {
        try {
            return form.apply(AclItem.of(text));
        } catch (SqlException _) {
            return text;
        }
    }

    @Override
    public String format(Object value, Formats formats) {
        var roles = formats.names().aclRoles();
        return roles == null ? (String) value : rewritten((String) value, item -> item.text(roles));
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        throw SqlErrors.undefinedFunction("no binary input function available for type aclitem");
    }

    @Override
    public Object decode(byte[] binary, int typmod, Formats formats) {
        return parse(formats.encoding().decode(binary), typmod, formats);
    }

    @Override
    public byte[] encode(Object value) {
        throw SqlErrors.undefinedFunction("no binary output function available for type aclitem");
    }

    @Override
    public byte[] encode(Object value, Formats formats) {
        return formats.encoding().encode(format(value, formats));
    }

    @Override
    public byte[] store(Object value) {
        return TextCodec.TEXT.encode(value);
    }

    @Override
    public Object load(byte[] stored) {
        return rewritten(BinaryInput.text(stored), AclItemCodec::completed);
    }

    @Override
    public int compare(Object a, Object b) {
        return TextCodec.TEXT.compare(a, b);
    }
}
