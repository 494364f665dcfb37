# Sourced by the tools of this directory: runs a class of the bench module.
# Builds the module first if that has not been done, or its sources have changed.
home=$(cd "$(dirname "$0")/.." && pwd)
built=$home/bench/target/unchecked/class.path

build() {
    JAVA_HOME=$("$home/bin/java-home") || exit 1
    export JAVA_HOME
    if [ ! -f "$built" ] || [ -n "$(find "$home"/{,client/proto/}pom.xml "$home"/{client,jepsen,bench}/{pom.xml,src/main} \
        -newer "$built" -print -quit)" ]; then
        echo "bench: building" >&2
        (cd "$home" && mvn -q -B -pl bench -am -DskipTests -Dunchecked package) || exit 1
        touch "$built"
    fi
}

run() {
    local class=$1
    [[ $class = *.* ]] || class=dev.mainstay.bench.load.$class
    shift
    build
    exec "$JAVA_HOME/bin/java" -ea:dev.mainstay... -da:dev.mainstay.shaded... -Xmx1g -Xmn256m -XX:+UseSerialGC \
        -XX:+UseTransparentHugePages -D{,dev.mainstay.shaded.}io.netty.leakDetection.level=disabled \
        -D{,dev.mainstay.shaded.}io.netty.recycler.maxCapacityPerThread=0 --enable-native-access=ALL-UNNAMED \
        --sun-misc-unsafe-memory-access=allow -Dmainstay.home="$home" \
        -cp "$home/bench/target/unchecked/classes:$(cat "$built")" \
        "$class" "$@"
}
