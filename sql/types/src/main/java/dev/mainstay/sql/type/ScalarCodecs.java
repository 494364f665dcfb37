package dev.mainstay.sql.type;

/// Registers the codecs of the scalar types in this package.
final class ScalarCodecs {

    private ScalarCodecs() {}

    static void register(Codecs codecs) {
        codecs.add("boolin", new BoolCodec())
                .add("int2in", IntegerCodec.INT2)
                .add("int4in", IntegerCodec.INT4)
                .add("int8in", IntegerCodec.INT8)
                .add("float4in", new FloatCodec.Real())
                .add("float8in", new FloatCodec())
                .add("numeric_in", new NumericCodec())
                .add("cash_in", new MoneyCodec())
                .add("byteain", new BytesCodec())
                .add("uuid_in", new UuidCodec())
                .add("bit_in", BitCodec.BIT)
                .add("varbit_in", BitCodec.VARBIT);
        codecs.add("inet_in", new InetCodec(false))
                .add("cidr_in", new InetCodec(true))
                .add("macaddr_in", new MacCodec(6))
                .add("macaddr8_in", new MacCodec(8));
        codecs.add("pg_snapshot_in", new SnapshotCodec())
                .add("txid_snapshot_in", new SnapshotCodec());
        codecs.add("vector_in", new FloatVectorCodec(FloatVector.Precision.SINGLE))
                .add("halfvec_in", new FloatVectorCodec(FloatVector.Precision.HALF))
                .add("sparsevec_in", new SparseVectorCodec());
        codecs.add("anyarray_in", new AnyArrayCodec());
        codecs.add("aclitemin", new AclItemCodec());
        codecs.add("hstore_in", new HstoreCodec());
        codecs.add("cube_in", new CubeCodec());
        LtreeCodec.register(codecs);
        registerTexts(codecs);
        registerOids(codecs);
    }

    private static void registerTexts(Codecs codecs) {
        codecs.add("textin", TextCodec.TEXT)
                .add("varcharin", TextCodec.VARCHAR)
                .add("bpcharin", TextCodec.BPCHAR)
                .add("namein", TextCodec.NAME)
                .add("charin", new InternalCharCodec())
                .add("cstring_in", TextCodec.TEXT)
                .add("unknownin", TextCodec.TEXT)
                .add("void_in", TextCodec.TEXT)
                .add("pg_node_tree_in", new TextCodec.OutputOnly("pg_node_tree"))
                .add("pg_ndistinct_in", new TextCodec.OutputOnly("pg_ndistinct"))
                .add("pg_dependencies_in", new TextCodec.OutputOnly("pg_dependencies"))
                .add("pg_mcv_list_in", new TextCodec.OutputOnly("pg_mcv_list"));
    }

    private static void registerOids(Codecs codecs) {
        codecs.add("oidin", UnsignedCodec.OID)
                .add("regprocin", new RegCodec(Oids.REGPROC))
                .add("regprocedurein", new RegCodec(Oids.REGPROCEDURE))
                .add("regoperin", new RegCodec(Oids.REGOPER))
                .add("regoperatorin", new RegCodec(Oids.REGOPERATOR))
                .add("regclassin", new RegCodec(Oids.REGCLASS))
                .add("citextin", TextCodec.CITEXT)
                .add("regcollationin", new RegCodec(Oids.REGCOLLATION))
                .add("regtypein", new RegCodec(Oids.REGTYPE))
                .add("regconfigin", new RegCodec(Oids.REGCONFIG))
                .add("regdictionaryin", new RegCodec(Oids.REGDICTIONARY))
                .add("regrolein", new RegCodec(Oids.REGROLE))
                .add("regnamespacein", new RegCodec(Oids.REGNAMESPACE));
        codecs.add("int2vectorin", new VectorCodec(Oids.INT2))
                .add("oidvectorin", new VectorCodec(Oids.OID));
        SystemCodecs.register(codecs);
        codecs.add("xidin", UnsignedCodec.XID).add("cidin", UnsignedCodec.XID);
    }
}
