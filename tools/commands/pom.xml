<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.minidote</groupId>
        <artifactId>minidote</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>minidote-commands</artifactId>
    <name>Minidote commands</name>
    <description>The commands simulate, check, torture and bench, which plug into minidote.</description>

    <dependencies>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-client</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-sim</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-history</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-local</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-torture</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-benchmark</artifactId>
        </dependency>
    </dependencies>
</project>
