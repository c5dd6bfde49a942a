<!-- For commands: they print for people, and libraries speak up only when something is wrong. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{20}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Says at WARN that a channel was closed while it was opened. -->
  <logger name="io.grpc.netty.shaded" level="ERROR"/>
  <logger name="io.netty" level="ERROR"/>
  <!-- Its warning is the only sign that an event loop of the gateway has ended. -->
  <logger name="io.grpc.netty.shaded.io.netty.util.concurrent.SingleThreadEventExecutor" level="WARN"/>
  <logger name="io.netty.util.concurrent.SingleThreadEventExecutor" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
