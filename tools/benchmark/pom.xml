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
    <artifactId>minidote-benchmark</artifactId>
    <name>Minidote benchmark</name>
    <description>Measures Minidote beside other systems.</description>

    <dependencies>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-doors</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-local</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-node</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-sim</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-storage</artifactId>
        </dependency>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-core</artifactId>
        </dependency>
    </dependencies>
</project>
