/// The Java SDK of Mainstay. The exported packages are for users; everything else may change with
/// any release. This descriptor is added to the shaded jar, so it speaks for the bundled libraries
/// too.
module dev.mainstay.client {
    requires transitive java.sql;
    requires transitive org.postgresql.jdbc;
    requires static transitive org.jspecify;

    exports dev.mainstay.client;
    exports dev.mainstay.client.jdbc;

    provides java.sql.Driver with
            dev.mainstay.client.jdbc.MainstayDriver;

    // Spring Boot creates the class that META-INF/spring.factories names.
    requires static spring.beans;
    requires static spring.context;

    opens dev.mainstay.client.spring;

    // The rest is for gRPC, Netty and protobuf.
    requires java.management;
    requires java.naming;
    requires jdk.unsupported;
    requires static jdk.jfr;
    requires static org.bouncycastle.pkix;
    requires static org.bouncycastle.provider;
    requires static org.slf4j;

    uses dev.mainstay.shaded.io.grpc.LoadBalancerProvider;
    uses dev.mainstay.shaded.io.grpc.NameResolverProvider;
    uses dev.mainstay.shaded.io.netty.bootstrap.ChannelInitializerExtension;

    provides dev.mainstay.shaded.io.grpc.LoadBalancerProvider with
            dev.mainstay.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
    provides dev.mainstay.shaded.io.grpc.NameResolverProvider with
            dev.mainstay.shaded.io.grpc.internal.DnsNameResolverProvider;
}
