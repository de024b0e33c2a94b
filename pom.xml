<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.minidote</groupId>
    <artifactId>minidote</artifactId>
    <version>0.9.0</version>
    <packaging>pom</packaging>
    <name>Minidote</name>
    <description>A causally consistent, active-active CRDT database for the JVM and for everything that speaks Redis.</description>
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
    <scm child.scm.url.inherit.append.path="false">
        <url>https://minidote.example/source</url>
    </scm>

    <modules>
        <module>crdt</module>
        <module>core</module>
        <module>lua</module>
        <module>storage</module>
        <module>tools/history</module>
        <module>tools/sim</module>
        <module>node</module>
        <module>doors</module>
        <module>search</module>
        <module>http</module>
        <module>addons/testing</module>
        <module>addons/spring</module>
        <module>addons/bom</module>
        <module>client</module>
        <module>migration</module>
        <module>local</module>
        <module>tools/torture</module>
        <module>tools/benchmark</module>
        <module>tools/benchmark-programs</module>
        <module>tools/commands</module>
        <module>cli</module>
    </modules>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <maven.compiler.release>25</maven.compiler.release>
        <!-- A fixed time for all entries of the jars, so that two builds of a commit give the same bytes. Ant needs it
             in the second form to write the same in every time zone. -->
        <project.build.outputTimestamp>2027-01-01T12:00:00Z</project.build.outputTimestamp>
        <minidote.entry-time>01/01/2027 12:00 PM</minidote.entry-time>
        <minidote.build>target</minidote.build>
        <minidote.jar>${project.build.directory}/${project.build.finalName}.jar</minidote.jar>
        <minidote.commit-file>${project.build.directory}/commit.properties</minidote.commit-file>
        <!-- Quick tests end before optimising pays. In slow ones only the hottest code is optimised, in small units. -->
        <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
        <test.optimiser>-XX:FreqInlineSize=60 -XX:InlineSmallCode=800 -XX:MaxInlineLevel=9 -XX:Tier4InvocationThreshold=60000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000</test.optimiser>
        <!-- The JVMs of a module whose slow tests often wait, or mostly wait. Quick tests share one, because each JVM
             loads and compiles all code again. -->
        <test.few-forks>1</test.few-forks>
        <test.many-forks>1</test.many-forks>
        <!-- mvn verify runs the quick tests, and -Pslow all others. -->
        <test.tags>!slow</test.tags>
        <format.phase>none</format.phase>
        <test.pages/>
        <test.processors/>
        <!-- The cheapest collector. It leaves no garbage behind, because some tests measure the heap. -->
        <test.collector>-XX:+UseSerialGC -Xmn96m ${test.pages} -XX:MarkSweepDeadRatio=0 -XX:MarkSweepAlwaysCompactCount=1</test.collector>
        <!-- Skipped tests name their programs here; the module cli prints the list. -->
        <minidote.missing-programs>${maven.multiModuleProjectDirectory}/target/missing-programs.txt</minidote.missing-programs>
        <!-- The processor time of each test class, in the modules that use the test classes of crdt. -->
        <minidote.test-times>${maven.multiModuleProjectDirectory}/target/test-times.txt</minidote.test-times>

        <jgroups.version>5.5.9.Final</jgroups.version>
        <zstd-jni.version>1.6.0-3</zstd-jni.version>
        <microraft.version>0.9</microraft.version>
        <lucene.version>10.6.1</lucene.version>
        <netty.version>4.2.22.Final</netty.version>
        <picocli.version>4.7.7</picocli.version>
        <hash4j.version>0.32.0</hash4j.version>
        <tomlj.version>2.2.0</tomlj.version>
        <slf4j.version>2.0.20</slf4j.version>
        <logback.version>1.6.10</logback.version>
        <jspecify.version>1.0.1</jspecify.version>
        <junit.version>6.1.3</junit.version>
        <assertj.version>3.27.7</assertj.version>
        <awaitility.version>4.4.1</awaitility.version>
        <jedis.version>8.0.2</jedis.version>
        <lettuce.version>7.9.0.RELEASE</lettuce.version>
        <lincheck.version>3.7</lincheck.version>
        <spring-boot.version>4.2.1</spring-boot.version>
        <jazzer.version>0.30.0</jazzer.version>
        <snakeyaml.version>2.7</snakeyaml.version>
        <jackson.version>3.3.1</jackson.version>
        <prometheus.version>1.10.0</prometheus.version>
        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <google.java.format.version>2.0.0</google.java.format.version>

        <!-- One line, because javac takes a plugin and its options as one argument. Picocli fills the
             fields it annotates; the checks that are off argue with habits we have on purpose. What is
             generated is nobody's to correct. -->
        <errorprone.checks>-XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:CustomContractAnnotations=io.minidote.base.Contract -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.Spec,picocli.CommandLine.ParentCommand -Xep:OperatorPrecedence:OFF -Xep:ReferenceEquality:OFF -Xep:MissingSummary:OFF -Xep:AnnotateFormatMethod:OFF</errorprone.checks>
    </properties>

    <dependencyManagement>
        <dependencies>
            <!-- One version of all its parts. -->
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-bom</artifactId>
                <version>${netty.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-crdt</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-crdt</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-core</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-core</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-lua</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-storage</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-storage</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-sim</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-node</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-node</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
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
                <artifactId>minidote-history</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-migration</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-local</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-torture</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-commands</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.minidote</groupId>
                <artifactId>minidote-benchmark</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jgroups</groupId>
                <artifactId>jgroups</artifactId>
                <version>${jgroups.version}</version>
            </dependency>
            <dependency>
                <groupId>com.github.luben</groupId>
                <artifactId>zstd-jni</artifactId>
                <version>${zstd-jni.version}</version>
            </dependency>
            <dependency>
                <groupId>io.microraft</groupId>
                <artifactId>microraft</artifactId>
                <version>${microraft.version}</version>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-handler</artifactId>
                <version>${netty.version}</version>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-codec-http</artifactId>
                <version>${netty.version}</version>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-transport-classes-epoll</artifactId>
                <version>${netty.version}</version>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-transport-native-epoll</artifactId>
                <version>${netty.version}</version>
                <classifier>linux-x86_64</classifier>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-transport-native-epoll</artifactId>
                <version>${netty.version}</version>
                <classifier>linux-aarch_64</classifier>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-transport-classes-io_uring</artifactId>
                <version>${netty.version}</version>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-transport-native-io_uring</artifactId>
                <version>${netty.version}</version>
                <classifier>linux-x86_64</classifier>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-transport-native-io_uring</artifactId>
                <version>${netty.version}</version>
                <classifier>linux-aarch_64</classifier>
            </dependency>
            <dependency>
                <groupId>io.prometheus</groupId>
                <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
                <version>${prometheus.version}</version>
            </dependency>
            <dependency>
                <groupId>io.prometheus</groupId>
                <artifactId>prometheus-metrics-exposition-textformats</artifactId>
                <version>${prometheus.version}</version>
            </dependency>
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
            </dependency>
            <dependency>
                <groupId>com.dynatrace.hash4j</groupId>
                <artifactId>hash4j</artifactId>
                <version>${hash4j.version}</version>
            </dependency>
            <dependency>
                <groupId>org.tomlj</groupId>
                <artifactId>tomlj</artifactId>
                <version>${tomlj.version}</version>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-api</artifactId>
                <version>${slf4j.version}</version>
            </dependency>
            <dependency>
                <groupId>ch.qos.logback</groupId>
                <artifactId>logback-classic</artifactId>
                <version>${logback.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jspecify</groupId>
                <artifactId>jspecify</artifactId>
                <version>${jspecify.version}</version>
            </dependency>
            <dependency>
                <groupId>org.junit.jupiter</groupId>
                <artifactId>junit-jupiter</artifactId>
                <version>${junit.version}</version>
            </dependency>
            <dependency>
                <groupId>org.assertj</groupId>
                <artifactId>assertj-core</artifactId>
                <version>${assertj.version}</version>
            </dependency>
            <dependency>
                <groupId>org.awaitility</groupId>
                <artifactId>awaitility</artifactId>
                <version>${awaitility.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jetbrains.lincheck</groupId>
                <artifactId>lincheck</artifactId>
                <version>${lincheck.version}</version>
            </dependency>
            <dependency>
                <groupId>redis.clients</groupId>
                <artifactId>jedis</artifactId>
                <version>${jedis.version}</version>
            </dependency>
            <dependency>
                <groupId>io.lettuce</groupId>
                <artifactId>lettuce-core</artifactId>
                <version>${lettuce.version}</version>
            </dependency>
            <dependency>
                <groupId>org.yaml</groupId>
                <artifactId>snakeyaml</artifactId>
                <version>${snakeyaml.version}</version>
            </dependency>
            <dependency>
                <groupId>tools.jackson.core</groupId>
                <artifactId>jackson-core</artifactId>
                <version>${jackson.version}</version>
            </dependency>
            <dependency>
                <groupId>tools.jackson.core</groupId>
                <artifactId>jackson-databind</artifactId>
                <version>${jackson.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.5.1</version>
                    <configuration>
                        <archive>
                            <manifest>
                                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                            </manifest>
                        </archive>
                    </configuration>
                </plugin>
                <plugin>
                    <!-- Adds the commit to the jar. The jar plugin would miss a new one. -->
                    <artifactId>maven-antrun-plugin</artifactId>
                    <version>3.2.0</version>
                    <executions>
                        <execution>
                            <id>find-commit</id>
                            <phase>prepare-package</phase>
                            <goals>
                                <goal>run</goal>
                            </goals>
                            <configuration>
                                <target xmlns:unless="ant:unless">
                                    <exec unless:set="minidote.commit" executable="sh" outputproperty="minidote.commit"
                                          logError="true" failifexecutionfails="false" failonerror="true">
                                        <arg file="${maven.multiModuleProjectDirectory}/deploy/commit"/>
                                    </exec>
                                    <property name="minidote.commit" value="unknown"/>
                                    <echo file="${minidote.commit-file}" message="minidote.commit=${minidote.commit}"/>
                                </target>
                            </configuration>
                        </execution>
                        <execution>
                            <id>complete-jar</id>
                            <phase>package</phase>
                            <goals>
                                <goal>run</goal>
                            </goals>
                            <configuration>
                                <target xmlns:if="ant:if">
                                    <available property="jar.exists" file="${minidote.jar}"/>
                                    <loadproperties if:set="jar.exists" prefix="jar">
                                        <zipentry zipfile="${minidote.jar}" name="META-INF/MANIFEST.MF"/>
                                    </loadproperties>
                                    <condition property="jar.incomplete">
                                        <and>
                                            <isset property="jar.exists"/>
                                            <not>
                                                <equals arg1="${jar.Minidote-Commit}" arg2="${minidote.commit}"/>
                                            </not>
                                        </and>
                                    </condition>
                                    <sequential if:set="jar.incomplete">
                                        <!-- The jar keeps its time and size, so that a new commit alone recompiles no other module.
                                             For that its manifest is not compressed, and a comment takes the place of "-dirty". -->
                                        <condition property="jar.padding" value="" else="......">
                                            <contains string="${minidote.commit}" substring="-dirty"/>
                                        </condition>
                                        <property name="jar.copy" location="${project.build.directory}/jar.new"/>
                                        <copy file="${minidote.jar}" tofile="${jar.copy}" overwrite="true"/>
                                        <jar destfile="${jar.copy}" update="true" modificationtime="${minidote.entry-time}"
                                             compress="false" keepcompression="true" comment="${jar.padding}">
                                            <manifest>
                                                <attribute name="Minidote-Commit" value="${minidote.commit}"/>
                                            </manifest>
                                        </jar>
                                        <touch file="${minidote.jar}">
                                            <mergemapper to="${jar.copy}"/>
                                        </touch>
                                        <move file="${jar.copy}" tofile="${minidote.jar}" preservelastmodified="true"/>
                                    </sequential>
                                </target>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.16.0</version>
                    <configuration>
                        <parameters>true</parameters>
                        <showWarnings>true</showWarnings>
                    </configuration>
                    <executions>
                        <execution>
                            <id>default-testCompile</id>
                            <configuration>
                                <!-- Tests share the packages of what they test, on the class path. -->
                                <useModulePath>false</useModulePath>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>3.7.0</version>
                    <configuration>
                        <useModulePath>false</useModulePath>
                        <groups>${test.tags}</groups>
                        <trimStackTrace>false</trimStackTrace>
                        <redirectTestOutputToFile>true</redirectTestOutputToFile>
                        <systemPropertyVariables>
                            <minidote.build>${minidote.build}</minidote.build>
                            <minidote.tags>${test.tags}</minidote.tags>
                            <minidote.missing-programs>${minidote.missing-programs}</minidote.missing-programs>
                            <minidote.test-times>${minidote.test-times}</minidote.test-times>
                            <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
                        </systemPropertyVariables>
                        <!-- Lincheck rewrites the classes under test by an agent it loads itself, and looks
                             into what they hold, such as comparators and predicates. Without the optimiser a JVM has only 48 MiB
                             for compiled code, and discards some of it early. -->
                        <argLine>${test.compiler} -XX:ReservedCodeCacheSize=240m ${test.collector} ${test.processors} --enable-native-access=ALL-UNNAMED -XX:+EnableDynamicAgentLoading --add-opens java.base/java.util=ALL-UNNAMED --add-opens java.base/java.util.function=ALL-UNNAMED</argLine>
                    </configuration>
                </plugin>
                <plugin>
                    <!-- For deploy/release: the libraries that a module needs at run time, with their licences. -->
                    <groupId>org.cyclonedx</groupId>
                    <artifactId>cyclonedx-maven-plugin</artifactId>
                    <version>2.9.3</version>
                    <configuration>
                        <includeProvidedScope>false</includeProvidedScope>
                        <outputFormat>json</outputFormat>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.12.0</version>
                    <configuration>
                        <java>
                            <includes>
                                <include>src/*/java/**/*.java</include>
                                <include>examples/*/src/*/java/**/*.java</include>
                                <include>scenarios/src/*/java/**/*.java</include>
                            </includes>
                            <googleJavaFormat>
                                <version>${google.java.format.version}</version>
                                <style>AOSP</style>
                                <reflowLongStrings>false</reflowLongStrings>
                            </googleJavaFormat>
                        </java>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.8.0</version>
                <executions>
                    <execution>
                        <id>what-the-build-needs</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.10,)</version>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[25,)</version>
                                    <message>Maven has to run on a JDK 25 or newer: set JAVA_HOME to one.</message>
                                </requireJavaVersion>
                                <banDuplicatePomDependencyVersions/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>format-check</id>
                        <phase>${format.phase}</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
            </plugin>
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>clear-missing-programs</id>
                        <inherited>false</inherited>
                        <phase>initialize</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <truncate file="${minidote.missing-programs}" mkdirs="true"/>
                                <truncate file="${minidote.test-times}"/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- Later steps use minidote.commit. Ant's own export would warn of every other property. -->
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>properties-maven-plugin</artifactId>
                <version>1.5.0</version>
                <executions>
                    <execution>
                        <id>read-commit</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>read-project-properties</goal>
                        </goals>
                        <configuration>
                            <files>
                                <file>${minidote.commit-file}</file>
                            </files>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Huge pages save a tenth of the tests' processor time. -->
            <id>huge-pages</id>
            <activation>
                <file>
                    <exists>/sys/kernel/mm/transparent_hugepage/enabled</exists>
                </file>
            </activation>
            <properties>
                <test.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</test.pages>
            </properties>
        </profile>
        <profile>
            <!-- The second level: the tests with the tag "slow", Error Prone and NullAway. Its classes have a folder of
                 their own: otherwise it would find nothing to compile after mvn verify, and check nothing. -->
            <id>slow</id>
            <properties>
                <minidote.build>target/slow</minidote.build>
                <test.tags>slow</test.tags>
                <test.compiler>${test.optimiser}</test.compiler>
                <test.few-forks>2</test.few-forks>
                <test.many-forks>3</test.many-forks>
                <format.phase>verify</format.phase>
            </properties>
            <build>
                <directory>${project.basedir}/${minidote.build}</directory>
                <plugins>
                    <plugin>
                        <!-- This level shows the compiler's warnings. .mvn/jvm.config turns them off for other builds, where
                             there is only one, in ten modules: MicroRaft declares no module name. -->
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>properties-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>warnings</id>
                                <goals>
                                    <goal>set-system-properties</goal>
                                </goals>
                                <configuration>
                                    <properties>
                                        <org.slf4j.simpleLogger.log.org.apache.maven.plugin.compiler.CompilerMojo>info</org.slf4j.simpleLogger.log.org.apache.maven.plugin.compiler.CompilerMojo>
                                    </properties>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
                <pluginManagement>
                    <plugins>
                        <plugin>
                            <artifactId>maven-compiler-plugin</artifactId>
                            <configuration>
                                <compilerArgs combine.children="append">
                                    <!-- The compiler runs in Maven's JVM. .mvn/jvm.config opens it to Error Prone. -->
                                    <!-- Automatic modules are a fact (JGroups, tomlj); serialVersionUID, explicit
                                         constructors, idle processors and transitive requires do not matter here. -->
                                    <arg>-Xlint:all,-requires-automatic,-requires-transitive-automatic,-serial,-missing-explicit-ctor,-processing,-classfile,-exports</arg>
                                    <arg>-XDcompilePolicy=simple</arg>
                                    <arg>--should-stop=ifError=FLOW</arg>
                                    <arg>-Xplugin:ErrorProne ${errorprone.checks}</arg>
                                </compilerArgs>
                                <annotationProcessorPaths>
                                    <path>
                                        <groupId>com.google.errorprone</groupId>
                                        <artifactId>error_prone_core</artifactId>
                                        <version>${errorprone.version}</version>
                                    </path>
                                    <path>
                                        <groupId>com.uber.nullaway</groupId>
                                        <artifactId>nullaway</artifactId>
                                        <version>${nullaway.version}</version>
                                    </path>
                                </annotationProcessorPaths>
                            </configuration>
                        </plugin>
                    </plugins>
                </pluginManagement>
            </build>
        </profile>
        <profile>
            <!-- A class that -Dtest names runs with the tests of both levels. -->
            <id>named-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <properties>
                <test.tags/>
                <test.compiler>${test.optimiser}</test.compiler>
                <test.few-forks>2</test.few-forks>
                <test.many-forks>4</test.many-forks>
            </properties>
        </profile>
        <profile>
            <!-- The tests of both levels, random ones with many more seeds. An ordinary build runs the first seeds of each. -->
            <id>long</id>
            <properties>
                <test.compiler/>
                <test.few-forks>2</test.few-forks>
                <test.many-forks>4</test.many-forks>
                <test.tags/>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <minidote.long>true</minidote.long>
                                <minidote.histories>2000</minidote.histories>
                                <minidote.seeds>500</minidote.seeds>
                                <minidote.differential>3000</minidote.differential>
                                <minidote.states>4000</minidote.states>
                                <minidote.scripts>10000</minidote.scripts>
                                <minidote.crash.outcomes>3</minidote.crash.outcomes>
                                <minidote.races.rounds>5</minidote.races.rounds>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- What a public repository wants beside each jar: mvn -Prelease install. -->
            <id>release</id>
            <properties>
                <!-- Otherwise install would skip a jar that differs from the installed one only by its commit. -->
                <maven.jar.forceCreation>true</maven.jar.forceCreation>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-source-plugin</artifactId>
                        <version>3.5.0</version>
                        <configuration>
                            <forceCreation>true</forceCreation>
                            <archive>
                                <addMavenDescriptor>false</addMavenDescriptor>
                                <manifestEntries>
                                    <Implementation-Version>${project.version}</Implementation-Version>
                                    <Minidote-Commit>${minidote.commit}</Minidote-Commit>
                                </manifestEntries>
                            </archive>
                        </configuration>
                        <executions>
                            <execution>
                                <id>sources</id>
                                <goals>
                                    <goal>jar-no-fork</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <version>3.12.0</version>
                        <configuration>
                            <doclint>none</doclint>
                            <detectOfflineLinks>false</detectOfflineLinks>
                            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                            <archive>
                                <addMavenDescriptor>false</addMavenDescriptor>
                                <manifestEntries>
                                    <Implementation-Version>${project.version}</Implementation-Version>
                                    <Minidote-Commit>${minidote.commit}</Minidote-Commit>
                                </manifestEntries>
                            </archive>
                        </configuration>
                        <executions>
                            <execution>
                                <id>javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- For .ci/share-error-prone alone: the processor path of the profile slow. -->
            <id>error-prone-path</id>
            <dependencies>
                <dependency>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                </dependency>
                <dependency>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                </dependency>
            </dependencies>
        </profile>
        <profile>
            <!-- For .ci/fuzz alone: an ordinary build runs the fuzz targets without Jazzer. -->
            <id>fuzz</id>
            <dependencies>
                <dependency>
                    <groupId>com.code-intelligence</groupId>
                    <artifactId>jazzer</artifactId>
                    <version>${jazzer.version}</version>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
