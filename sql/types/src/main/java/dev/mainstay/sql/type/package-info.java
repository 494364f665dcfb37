/// SQL types and their values: text and binary formats, comparison and hashing. Start at [Codec],
/// which each type implements. The package uses no catalog and no session; the settings that output
/// depends on arrive as [Formats].
///
/// - Types: [PgType], [Types], [Oids], [TypeNames], and the registry [Codecs].
/// - Codecs: the classes named `…Codec`. Those named `…Literal`, `…Text` and `…Writer` parse and
///   print for them, with [BinaryInput], [InputErrors], [Ascii] and [BooleanOption].
/// - Operations on values: [Texts], [Floats], [NumericScale], [RangeOrder], [ValueIdentity],
///   [LegacyCrc].
/// - Memory: [ValueLimit], [ValueSize], [TextSlices].
/// - Collations: [Collator], [CollatedCodec], [IcuLocale].
/// - Values: the classes in the table below.
///
/// A value is an immutable Java object, or null for SQL's NULL. Its class follows from its type:
///
/// | SQL | Java |
/// |---|---|
/// | bool | `Boolean` |
/// | int2, int4, int8 | `Short`, `Integer`, `Long` |
/// | float4, float8 | `Float`, `Double` |
/// | numeric | [Numeric] |
/// | oid, the reg* family, xid, cid | `Long`, 0 to 2³²−1 |
/// | xid8, pg_lsn (both unsigned), money (in hundredths) | `Long` |
/// | tid | `Long`, `block << 16 \| row`; [RowId] if it comes from `ctid` |
/// | text, varchar, bpchar (with its blanks), name, "char", json, xml, cstring, unknown | `String` |
/// | bytea | [Bytes] |
/// | bit, varbit | [BitString] |
/// | inet, cidr | [Inet] |
/// | macaddr, macaddr8 | `Long`, first byte highest |
/// | date | `Integer`, days since 2000-01-01; MIN_VALUE and MAX_VALUE are the infinities |
/// | time | `Long`, microseconds |
/// | timetz | [TimeTz] |
/// | timestamp, timestamptz | `Long`, microseconds since 2000-01-01 (UTC); MIN_VALUE and MAX_VALUE are the infinities |
/// | interval | [Interval] |
/// | uuid | `java.util.UUID` |
/// | jsonb | [Json] |
/// | vector, halfvec | [FloatVector] |
/// | sparsevec | [SparseVector] |
/// | cube | [Cube] |
/// | hstore | [Hstore] |
/// | ltree, lquery, ltxtquery | [Ltree], [Lquery], [Ltxtquery] |
/// | jsonpath | `json.path.JsonPath` |
/// | tsvector, tsquery | [TsVector], [TsQuery] |
/// | arrays, int2vector, oidvector | [PgArray] |
/// | record, composite types | [PgRecord] |
/// | pg_snapshot, txid_snapshot | [PgSnapshot] |
/// | ranges, multiranges | [PgRange], [PgMultirange] |
/// | aclitem | the `String` of [AclItem#value] |
/// | enum | [EnumValue] |
/// | domain | that of its base type |
/// | void | the empty `String` |
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.type;

import org.jspecify.annotations.NullMarked;
