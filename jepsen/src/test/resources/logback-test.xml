<configuration>
  <appender name="journal" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- The rehearsal records each broken connection itself. -->
  <logger name="com.zaxxer.hikari" level="ERROR"/>
  <root level="WARN"><appender-ref ref="journal"/></root>
</configuration>
