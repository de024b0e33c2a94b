<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.minidote</groupId>
        <artifactId>minidote</artifactId>
        <version>0.9.0</version>
    </parent>
    <artifactId>minidote-search</artifactId>
    <name>Minidote search</name>
    <description>Indexes on hashes and JSON documents: tags, numbers, text, places and vectors.</description>

    <properties>
        <!-- These tests end before the optimising compiler pays. -->
        <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-node</artifactId>
        </dependency>
        <!-- Only the FT commands need it. -->
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-doors</artifactId>
            <optional>true</optional>
        </dependency>
        <!-- Indexes of terms, numbers, places and vectors. -->
        <dependency>
            <groupId>org.apache.lucene</groupId>
            <artifactId>lucene-core</artifactId>
            <version>${lucene.version}</version>
        </dependency>
        <!-- Indexes of single documents, for the overlay. -->
        <dependency>
            <groupId>org.apache.lucene</groupId>
            <artifactId>lucene-memory</artifactId>
            <version>${lucene.version}</version>
        </dependency>
        <!-- The Snowball stemmers. -->
        <dependency>
            <groupId>org.apache.lucene</groupId>
            <artifactId>lucene-analysis-common</artifactId>
            <version>${lucene.version}</version>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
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
            </dependencies>
        </profile>
    </profiles>
</project>
