<configuration>
  <!-- The journal: one line per event; what runs the process decides where standard output goes. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="trace" class="dev.mainstay.server.telemetry.ShortTraces"/>
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="dev.mainstay.server.telemetry.RatisNoise"/>
    <filter class="dev.mainstay.server.telemetry.JournalRotation"/>
    <encoder>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %logger{0} [%thread] %replace(%msg){'[\r\n]+', ' | '}%n%trace{full}</pattern>
    </encoder>
  </appender>
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="dev.mainstay.server.telemetry.RatisNoise"/>
    <filter class="dev.mainstay.server.telemetry.JournalRotation"/>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <!-- Any other word than json means text. -->
  <property name="format.json" value="json"/>
  <!-- Where the journal goes may hang, as a disk does: nobody waits for it. A leader that did would
       stay in office without being able to commit. -->
  <appender name="journal" class="ch.qos.logback.classic.AsyncAppender">
    <filter class="dev.mainstay.server.telemetry.MutedThreads"/>
    <queueSize>8192</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <appender-ref ref="${format.${MAINSTAY_LOG_FORMAT:-text}:-text}"/>
  </appender>
  <root level="${MAINSTAY_LOG_LEVEL:-INFO}">
    <appender-ref ref="journal"/>
  </root>
  <!-- Ratis says much about what is normal; leaders and votes are worth a line. See RatisNoise. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.server.RaftServer$Division" level="INFO"/>
  <logger name="org.apache.ratis.server.impl.LeaderElection" level="INFO"/>
  <!-- A stack trace for each failed reconnect to a member that is down. -->
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="ERROR"/>
  <logger name="org.apache.ratis.grpc.server.GrpcServerProtocolService" level="ERROR"/>
  <!-- Prints its whole configuration at start. -->
  <logger name="org.apache.ratis.server.RaftServerConfigKeys" level="ERROR"/>
  <logger name="org.apache.ratis.grpc.GrpcConfigKeys" level="ERROR"/>
  <!-- An error for each fetch that is broken off; what failed is said by Installs. -->
  <logger name="org.apache.ratis.server.impl.SnapshotInstallationHandler" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- A stack trace for each client that goes away while it is being sent something. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
</configuration>
