<configuration>
  <!-- Commands speak for themselves; only what goes wrong is logged, apart from their output. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <root level="ERROR"><appender-ref ref="errors"/></root>
  <logger name="dev.mainstay.server.discovery" level="WARN"/>
</configuration>
