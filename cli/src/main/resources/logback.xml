<?xml version="1.0" encoding="UTF-8"?>
<!-- Writes one line per event to standard error, including its stack trace. `serve` sets the
     system properties log.level and log.format from its configuration before the first event.
     Without them, the environment variables apply. -->
<configuration>
    <!-- Without this, logback would warn that one of the two appenders is unused. -->
    <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

    <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder>
            <charset>UTF-8</charset>
            <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %replace(%msg%n%ex){'\s*[\r\n]+\s*(?=.)', ' | '}%nopex</pattern>
        </encoder>
    </appender>

    <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder class="ch.qos.logback.classic.encoder.JsonEncoder"/>
    </appender>

    <root level="${log.level:-${MINIDOTE_LOG_LEVEL:-INFO}}">
        <appender-ref ref="${log.format:-${MINIDOTE_LOG_FORMAT:-text}}"/>
    </root>

    <!-- The node reports problems between peers itself, so warnings are enough here. -->
    <logger name="org.jgroups" level="WARN"/>
    <logger name="io.netty" level="WARN"/>
    <!-- MicroRaft warns of ordinary events. The node reports leaders and voters itself.
         `simulate` sets log.consensus. -->
    <logger name="io.microraft" level="${log.consensus:-ERROR}"/>
</configuration>
