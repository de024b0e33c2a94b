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
    <artifactId>minidote-sim</artifactId>
    <name>Minidote sim</name>
    <description>A cluster in one thread from one seed, and a checker for every promise.</description>

    <dependencies>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-core</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-storage</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-history</artifactId>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <!-- A build without tests, such as the launcher's, has no jars of tests to depend on. -->
            <id>tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>io.minidote</groupId>
                    <artifactId>minidote-crdt</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>io.minidote</groupId>
                    <artifactId>minidote-storage</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
