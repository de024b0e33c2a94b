<?xml version="1.0" encoding="UTF-8"?>
<!-- What Locks.java runs with; nothing of Minidote depends on it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <modelVersion>4.0.0</modelVersion>
    <groupId>io.minidote.test</groupId>
    <artifactId>redisson</artifactId>
    <version>1</version>
    <dependencies>
        <dependency>
            <groupId>org.redisson</groupId>
            <artifactId>redisson</artifactId>
            <version>4.9.0</version>
        </dependency>
        <dependency>
            <groupId>org.springframework.integration</groupId>
            <artifactId>spring-integration-redis</artifactId>
            <version>7.2.1</version>
        </dependency>
        <dependency>
            <groupId>io.lettuce</groupId>
            <artifactId>lettuce-core</artifactId>
            <version>7.9.0.RELEASE</version>
        </dependency>
    </dependencies>
</project>
