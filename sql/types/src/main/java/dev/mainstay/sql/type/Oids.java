package dev.mainstay.sql.type;

/// The oids of PostgreSQL's built-in types, which drivers have compiled in.
public final class Oids {

    /// The first oid of user-defined objects, PostgreSQL's `FirstNormalObjectId`.
    public static final int FIRST_USER_OID = 16_384;

    /// The types of the extensions.
    public static final int CITEXT = 2_000_004_000;

    public static final int VECTOR = 2_000_012_000;
    public static final int HALFVEC = 2_000_012_113;
    public static final int SPARSEVEC = 2_000_012_248;

    public static final int CUBE = 2_000_013_000;
    public static final int HSTORE = 2_000_005_000;
    public static final int LTREE = 2_000_010_000;
    public static final int LTREE_ARRAY = 2_000_010_003;
    public static final int LQUERY = 2_000_010_054;
    public static final int LTXTQUERY = 2_000_010_070;

    public static final int BOOL = 16;
    public static final int BYTEA = 17;
    public static final int INTERNAL_CHAR = 18;
    public static final int NAME = 19;
    public static final int INT8 = 20;
    public static final int INT2 = 21;
    public static final int INT2VECTOR = 22;
    public static final int INT4 = 23;
    public static final int REGPROC = 24;
    public static final int TEXT = 25;
    public static final int OID = 26;
    public static final int TID = 27;
    public static final int XID = 28;
    public static final int CID = 29;
    public static final int OIDVECTOR = 30;
    public static final int JSON = 114;
    public static final int XML = 142;
    public static final int PG_NODE_TREE = 194;
    public static final int POINT = 600;
    public static final int CIDR = 650;
    public static final int FLOAT4 = 700;
    public static final int FLOAT8 = 701;
    public static final int UNKNOWN = 705;
    public static final int MACADDR8 = 774;
    public static final int MONEY = 790;
    public static final int MACADDR = 829;
    public static final int INET = 869;
    public static final int INT2_ARRAY = 1005;
    public static final int INT4_ARRAY = 1007;
    public static final int TEXT_ARRAY = 1009;
    public static final int OID_ARRAY = 1028;
    public static final int ACLITEM = 1033;
    public static final int BPCHAR = 1042;
    public static final int VARCHAR = 1043;
    public static final int DATE = 1082;
    public static final int TIME = 1083;
    public static final int TIMESTAMP = 1114;
    public static final int TIMESTAMPTZ = 1184;
    public static final int INTERVAL = 1186;
    public static final int TIMETZ = 1266;
    public static final int BIT = 1560;
    public static final int VARBIT = 1562;
    public static final int NUMERIC = 1700;
    public static final int REFCURSOR = 1790;
    public static final int REGPROCEDURE = 2202;
    public static final int REGOPER = 2203;
    public static final int REGOPERATOR = 2204;
    public static final int REGCLASS = 2205;
    public static final int REGTYPE = 2206;
    public static final int RECORD = 2249;
    public static final int CSTRING = 2275;
    public static final int ANY = 2276;
    public static final int ANYARRAY = 2277;
    public static final int VOID = 2278;
    public static final int TRIGGER = 2279;
    public static final int INTERNAL = 2281;
    public static final int ANYELEMENT = 2283;
    public static final int _RECORD = 2287;
    public static final int ANYNONARRAY = 2776;
    public static final int UUID = 2950;
    public static final int PG_LSN = 3220;
    public static final int ANYENUM = 3500;
    public static final int TSVECTOR = 3614;
    public static final int TSQUERY = 3615;
    public static final int REGCONFIG = 3734;
    public static final int REGDICTIONARY = 3769;
    public static final int REGDICTIONARY_ARRAY = 3770;
    public static final int JSONB = 3802;
    public static final int ANYRANGE = 3831;
    public static final int EVENT_TRIGGER = 3838;
    public static final int INT4RANGE = 3904;
    public static final int DATERANGE = 3912;
    public static final int INT8RANGE = 3926;
    public static final int JSONPATH = 4072;
    public static final int REGNAMESPACE = 4089;
    public static final int REGROLE = 4096;
    public static final int REGCOLLATION = 4191;
    public static final int ANYMULTIRANGE = 4537;
    public static final int ANYCOMPATIBLEMULTIRANGE = 4538;
    public static final int XID8 = 5069;
    public static final int ANYCOMPATIBLE = 5077;
    public static final int ANYCOMPATIBLEARRAY = 5078;
    public static final int ANYCOMPATIBLENONARRAY = 5079;
    public static final int ANYCOMPATIBLERANGE = 5080;

    private Oids() {}

    public static boolean isPolymorphic(int oid) {
        return switch (oid) {
            case ANYELEMENT,
                    ANYARRAY,
                    ANYNONARRAY,
                    ANYENUM,
                    ANYRANGE,
                    ANYMULTIRANGE,
                    ANYCOMPATIBLE,
                    ANYCOMPATIBLEARRAY,
                    ANYCOMPATIBLENONARRAY,
                    ANYCOMPATIBLERANGE,
                    ANYCOMPATIBLEMULTIRANGE ->
                    true;
            default -> false;
        };
    }

    public static boolean isInteger(int oid) {
        return oid == INT2 || oid == INT4 || oid == INT8;
    }
}
