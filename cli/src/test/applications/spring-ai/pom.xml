<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of Vectors.java; nothing of Minidote depends on them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <modelVersion>4.0.0</modelVersion>
    <groupId>io.minidote.test</groupId>
    <artifactId>spring-ai</artifactId>
    <version>1</version>
    <dependencies>
        <dependency>
            <groupId>org.springframework.ai</groupId>
            <artifactId>spring-ai-redis-store</artifactId>
            <version>2.0.0</version>
        </dependency>
    </dependencies>
</project>
