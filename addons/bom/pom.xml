<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <!-- No parent: a program that imports this file would also get the versions of all libraries and test tools there. -->
    <groupId>io.minidote</groupId>
    <artifactId>minidote-bom</artifactId>
    <version>0.9.0</version>
    <packaging>pom</packaging>
    <name>Minidote bom</name>
    <description>The versions of all Minidote artifacts for Java programs, to be imported.</description>
    <!-- The publisher sets both addresses. -->
    <url>https://minidote.example</url>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>
    <developers>
        <developer>
            <name>The Minidote maintainers</name>
        </developer>
    </developers>
    <scm>
        <url>https://minidote.example/source</url>
    </scm>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-node</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-doors</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-search</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-http</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-testing</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-spring-boot-starter</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <!-- mvn spotless:apply visits every module, and this one has no parent. -->
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.12.0</version>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>
</project>
