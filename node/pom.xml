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
    <artifactId>minidote-node</artifactId>
    <name>Minidote node</name>
    <description>One running replica: link, loop, configuration, metrics, embedded API.</description>

    <properties>
        <!-- Lincheck runs one thread at a time. The others spin if the JVM counts a processor for each,
             which takes minutes on a busy machine. All threads still run on all processors. -->
        <test.processors>-XX:ActiveProcessorCount=1 -Djdk.virtualThreadScheduler.parallelism=4</test.processors>
    </properties>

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
            <groupId>org.jgroups</groupId>
            <artifactId>jgroups</artifactId>
        </dependency>
        <dependency>
            <!-- Compresses the links to distant peers. It is loaded only for those, and a node runs without it. -->
            <groupId>com.github.luben</groupId>
            <artifactId>zstd-jni</artifactId>
        </dependency>
        <dependency>
            <groupId>org.tomlj</groupId>
            <artifactId>tomlj</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.jetbrains.lincheck</groupId>
            <artifactId>lincheck</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- Half of them wait for links and timeouts. -->
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <forkCount>${test.many-forks}</forkCount>
                    <runOrder>alphabetical</runOrder>
                    <properties>
                        <!-- Only for the methods of classes with @Execution(CONCURRENT). -->
                        <configurationParameters>
                            junit.jupiter.execution.parallel.enabled=true
                            junit.jupiter.execution.parallel.config.executor-service=worker_thread_pool
                            junit.jupiter.execution.parallel.config.strategy=fixed
                            junit.jupiter.execution.parallel.config.fixed.parallelism=8
                        </configurationParameters>
                    </properties>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>certificates</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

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
                    <artifactId>minidote-core</artifactId>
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
