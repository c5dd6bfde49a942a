<configuration>
  <!-- Standard output belongs to the ready line; everything else goes to standard error.
       No thread waits for that: see StandardStreams. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSX, UTC} %-5level [%thread] %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Raft's own log is for its developers; what an operator needs, SilkKV logs itself. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- Its warning is the only sign that an event loop has ended; see LoggedErrors. -->
  <logger name="io.netty" level="WARN"/>
  <!-- It warns with a stack trace for each call whose client leaves before it has read the reply. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <root level="${silkkv.log.level:-INFO}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
