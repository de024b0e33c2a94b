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
    <artifactId>minidote-cli</artifactId>
    <name>Minidote cli</name>
    <description>The minidote command: the only place where all parts meet.</description>

    <properties>
        <!-- The installation: what the archive has, and what ./minidote runs. -->
        <minidote.installation>${project.basedir}/target/minidote</minidote.installation>
        <minidote.jar>${minidote.installation}/lib/minidote.jar</minidote.jar>
        <maven.build.timestamp.format>yyyy-MM-dd'T'HH:mm:ss.SSSZ</maven.build.timestamp.format>
        <!-- These tests mostly wait, and end before the optimising compiler pays. -->
        <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-node</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-doors</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-search</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-http</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-migration</artifactId>
        </dependency>
        <dependency>
            <groupId>io.minidote</groupId>
            <artifactId>minidote-local</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
        </dependency>
        <dependency>
            <groupId>redis.clients</groupId>
            <artifactId>jedis</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.lettuce</groupId>
            <artifactId>lettuce-core</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.yaml</groupId>
            <artifactId>snakeyaml</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <finalName>minidote</finalName>
        <plugins>
            <plugin>
                <!-- The tests run the packaged program: they start hundreds of nodes, and its launcher has them ready
                     in half the processor time. -->
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-test</id>
                        <phase>integration-test</phase>
                    </execution>
                </executions>
                <configuration>
                    <!-- Most of them wait for links, timeouts and disks most of the time. -->
                    <forkCount>${test.many-forks}</forkCount>
                    <!-- In this order short classes come last, so all forks end together. -->
                    <runOrder>reversealphabetical</runOrder>
                    <systemPropertyVariables>
                        <minidote.installation>${minidote.installation}</minidote.installation>
                        <!-- Nodes that live for seconds end before the second stage of their JVM pays. -->
                        <minidote.installation.options>-XX:TieredStopAtLevel=1</minidote.installation.options>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <!-- The jar names its libraries, which lie beside it, in order. -->
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-jar</id>
                        <configuration>
                            <outputDirectory>${minidote.installation}/lib</outputDirectory>
                            <forceCreation>true</forceCreation>
                            <archive>
                                <manifest>
                                    <mainClass>io.minidote.cli.Main</mainClass>
                                    <addClasspath>true</addClasspath>
                                    <useUniqueVersions>false</useUniqueVersions>
                                </manifest>
                                <manifestEntries>
                                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                                </manifestEntries>
                            </archive>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Completes the installation and packs it: cli/target/minidote-VERSION.tar.gz. -->
                        <id>installation</id>
                        <phase>package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target xmlns:unless="ant:unless">
                                <property name="deploy" location="../deploy"/>
                                <copy todir="${minidote.installation}" preservelastmodified="true">
                                    <fileset dir="${deploy}" includes="minidote bin/** lib/** conf/** systemd/** licenses/**"/>
                                    <!-- The manual, and what it points to. -->
                                    <fileset dir=".." includes="docs/** *.md LICENSE deploy/container/** deploy/grafana/** deploy/haproxy/** deploy/kubernetes/** deploy/prometheus/**"
                                             excludes="deploy/container/secrets/**"/>
                                </copy>
                                <copy file="../LICENSE" todir="${minidote.installation}/licenses"/>
                                <echo file="${minidote.installation}/build.properties"
                                      message="version=${project.version}${line.separator}commit=${minidote.commit}${line.separator}"/>
                                <!-- An earlier build may have left jars of other versions, and Minidote's own change within one. -->
                                <delete>
                                    <fileset dir="${minidote.installation}/lib" includes="*.jar" excludes="minidote.jar"/>
                                </delete>
                                <copy todir="${minidote.installation}/lib" flatten="true">
                                    <restrict>
                                        <path refid="maven.runtime.classpath"/>
                                        <name name="*.jar"/>
                                    </restrict>
                                </copy>
                                <!-- ./minidote compiles single files against the installation and these. -->
                                <copy file="${org.jspecify:jspecify:jar}" todir="${project.basedir}/target/annotations"/>
                                <chmod perm="755">
                                    <fileset dir="${minidote.installation}" includes="minidote bin/*"/>
                                </chmod>
                                <!-- As old as the start of the build, to the millisecond: only sources that change meanwhile are newer. -->
                                <touch datetime="${maven.build.timestamp}" pattern="yyyy-MM-dd'T'HH:mm:ss.SSSZ">
                                    <fileset dir="${minidote.installation}/lib" includes="*.jar"/>
                                </touch>
                                <exec executable="${minidote.installation}/bin/minidote" failonerror="true">
                                    <arg value="prepare-start"/>
                                </exec>
                                <tar unless:set="minidote.no-archive" compression="gzip" longfile="posix"
                                     destfile="${project.build.directory}/minidote-${project.version}.tar.gz">
                                    <tarfileset dir="${minidote.installation}" prefix="minidote-${project.version}" filemode="755"
                                                includes="minidote bin/*"/>
                                    <tarfileset dir="${minidote.installation}" prefix="minidote-${project.version}"
                                                excludes="minidote,bin/*,built"/>
                                </tar>
                            </target>
                        </configuration>
                    </execution>
                    <execution>
                        <id>missing-programs</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target xmlns:if="ant:if">
                                <loadfile property="missing" srcFile="${minidote.missing-programs}" quiet="true">
                                    <filterchain>
                                        <sortfilter/>
                                        <uniqfilter/>
                                        <prefixlines prefix="  "/>
                                    </filterchain>
                                </loadfile>
                                <echo if:set="missing" level="warning"
                                      message="Some tests were skipped. They need these programs (on Debian 12):${line.separator}${missing}"/>
                                <condition property="quick">
                                    <equals arg1="${test.tags}" arg2="!slow"/>
                                </condition>
                                <echo if:set="quick" level="info"
                                      message="These were the quick tests. All other tests and checks: mvn verify -Pslow"/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Some tests fail if a wait of a few seconds expires, so they don't share the processors with others. -->
            <id>slow</id>
            <properties>
                <!-- Only ciphers and hashes are optimised. Otherwise each password takes two seconds. -->
                <test.compiler>-XX:+UnlockDiagnosticVMOptions -XX:+DisplayVMOutputToStderr -XX:CompilerDirectivesFile=src/test/resources/optimise-ciphers.json</test.compiler>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>default-test</id>
                                <configuration>
                                    <excludedGroups>alone</excludedGroups>
                                </configuration>
                            </execution>
                            <execution>
                                <id>alone</id>
                                <phase>integration-test</phase>
                                <goals>
                                    <goal>test</goal>
                                </goals>
                                <configuration>
                                    <groups>alone</groups>
                                    <forkCount>1</forkCount>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Only the installation gets the plug-in. -Dminidote.no-tools builds the server without tools/. -->
            <id>tools</id>
            <activation>
                <property>
                    <name>!minidote.no-tools</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>io.minidote</groupId>
                    <artifactId>minidote-commands</artifactId>
                    <scope>runtime</scope>
                </dependency>
            </dependencies>
        </profile>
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
                    <artifactId>minidote-node</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
