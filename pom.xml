<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.fencewire</groupId>
  <artifactId>fencewire</artifactId>
  <version>0.7.0</version>
  <packaging>jar</packaging>
  <name>Fencewire</name>
  <description>A peer node for the JVM on Vert.x: no stale task can harm a live connection.</description>
  <url>https://fencewire.io</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Fencewire maintainers</name>
      <url>https://fencewire.io</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:https://github.com/fencewire/fencewire.git</connection>
    <url>https://github.com/fencewire/fencewire</url>
  </scm>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <vertx.version>5.2.5</vertx.version>
    <netty.version>4.2.22.Final</netty.version>
    <junit.version>6.1.3</junit.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <corretto.version>2.5.0</corretto.version>
    <jspecify.version>1.0.1</jspecify.version>
    <micrometer.version>1.18.1</micrometer.version>
    <hazelcast.version>5.7.0</hazelcast.version>
    <spring.version>7.1.1</spring.version>
    <picocli.version>4.7.7</picocli.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <kubernetes.version>8.0.0</kubernetes.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- Classes and resources that fencewire.jar alone has: a node inside of an application needs none. -->
    <program>io/fencewire/app/**,io/fencewire/cli/**,io/fencewire/launcher/**</program>
    <!-- A build that runs beside another needs a directory of its own. -->
    <output.directory>${project.basedir}/target</output.directory>
    <test.forks>3</test.forks>
    <test.sources>${project.basedir}/src/test/java</test.sources>
    <test.classes>${project.build.directory}/test-classes</test.classes>
    <!-- Tests provoke errors, which would bury the result. Their logs are in target/surefire-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Tests with these tags have profiles of their own. -->
    <test.profileGroups>attack | cluster | process | storm | browser | prometheus | squid | mosquitto</test.profileGroups>
    <test.excludedGroups>slow | ${test.profileGroups}</test.excludedGroups>
    <!-- What needs a library that its profile alone brings. -->
    <test.uncompiled>io/fencewire/browser/**</test.uncompiled>
    <!-- Most code of a test runs for the first time and the last: to compile it well doesn't pay. -->
    <test.jit>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms1g -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=128m</test.jit>
    <!-- Tracks every buffer, but takes no stack trace at each read and write. -->
    <test.leaks>-Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.acquireAndReleaseOnly=true</test.leaks>
    <test.argLine>${test.jit} -Xmx1g -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf ${test.leaks} -Dhazelcast.logging.type=slf4j</test.argLine>
  </properties>

  <!-- The order matters: the first import wins, and the Vert.x BOM manages JUnit, SLF4J and Netty too. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- One release of all its parts. -->
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
      </dependency>
      <!-- These two have no later release that resolves. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-eventbus-bridge-common</artifactId>
        <version>5.2.4</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-opentelemetry</artifactId>
        <version>5.2.3</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Optional is what the runnable jar needs and a node inside of another program does not. -->
  <dependencies>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-launcher-application</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-hazelcast</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- for MqttBridge; an application that uses it brings its own -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-mqtt</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- The admin port: REST, health, metrics, the page. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-health-check</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-micrometer-metrics</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- also for NodeMeterBinder; an application that uses it brings its own -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- the latencies of a devnet; Micrometer brings it in any case -->
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>2.2.2</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- the charts of the page; its files are named by Page.UPLOT, with the version -->
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <version>1.6.30</version>
      <optional>true</optional>
    </dependency>
    <!--
      What Vert.x brings of Netty, named here so that programs with a node inside get the release
      chosen above: the imports of dependencyManagement don't reach them.
    -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-base</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-classes-quic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-compression</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http3</artifactId>
      <exclusions>
        <exclusion>
          <!-- As in Vert.x. -->
          <groupId>io.netty</groupId>
          <artifactId>netty-codec-native-quic</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-socks</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler-proxy</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-unix-common</artifactId>
    </dependency>
    <dependency>
      <!-- What we use of it is in our jar, under a name of ours. -->
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <version>${jazzer.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Validates what the admin port says of itself. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-openapi</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For OpenTelemetryAdapter and SpringNodeDrainer, which are loaded only where the application has these. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-opentelemetry</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Read what is in deploy/. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <version>${snakeyaml.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Not on the class path of the tests; LenientJsonTest loads it by itself. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The model alone: with Jackson's data binding on the class path, Vert.x would read JSON by it. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <version>${kubernetes.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <version>${kubernetes.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-networking</artifactId>
      <version>${kubernetes.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <directory>${output.directory}</directory>
    <testSourceDirectory>${test.sources}</testSourceDirectory>
    <testOutputDirectory>${test.classes}</testOutputDirectory>
    <!-- Tests log as the runnable jar does. -->
    <testResources>
      <testResource>
        <directory>${project.basedir}/src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>${project.basedir}/src/main/runnable</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>ground</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-classfile,-serial</arg>
            <arg>-Werror</arg>
          </compilerArgs>
          <testExcludes>
            <testExclude>${test.uncompiled}</testExclude>
          </testExcludes>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <!-- The Javadoc of all packages, of which only a few are published. -->
                <arg>-Xdoclint:all,-missing</arg>
                <!-- Else the JVM generates classes for each string concatenation, at every start. -->
                <arg>-XDstringConcat=inline</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <!-- Many tests wait for processes and sockets: three run at a time, on two cores. -->
          <forkCount>${test.forks}</forkCount>
          <argLine>${test.argLine}</argLine>
          <excludedGroups>${test.excludedGroups}</excludedGroups>
          <trimStackTrace>false</trimStackTrace>
          <classpathDependencyExcludes>
            <exclude>com.fasterxml.jackson.core:jackson-databind</exclude>
          </classpathDependencyExcludes>
          <systemPropertyVariables>
            <corretto.jar>${settings.localRepository}/software/amazon/cryptools/AmazonCorrettoCryptoProvider/${corretto.version}/AmazonCorrettoCryptoProvider-${corretto.version}-linux-x86_64.jar</corretto.jar>
          </systemPropertyVariables>
        </configuration>
        <dependencies>
          <dependency>
            <!-- Only downloaded, for CorrettoAcceleratorTest. On the class path every node would load it. -->
            <groupId>software.amazon.cryptools</groupId>
            <artifactId>AmazonCorrettoCryptoProvider</artifactId>
            <version>${corretto.version}</version>
            <classifier>linux-x86_64</classifier>
          </dependency>
        </dependencies>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <!-- Else a second build would begin with the jar that the first one has finished. -->
          <forceCreation>true</forceCreation>
          <excludes>${program}</excludes>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <id>sources</id>
            <goals><goal>jar-no-fork</goal></goals>
            <configuration>
              <excludes>${program}</excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <!-- What module-info exports. -->
          <sourceFileIncludes>
            <sourceFileInclude>io/fencewire/*.java</sourceFileInclude>
            <sourceFileInclude>io/fencewire/api/*.java</sourceFileInclude>
            <sourceFileInclude>io/fencewire/mqtt/*.java</sourceFileInclude>
            <sourceFileInclude>io/fencewire/peer/*.java</sourceFileInclude>
          </sourceFileIncludes>
          <legacyMode>true</legacyMode>
          <!-- In that mode the plugin gives no source path, and those packages import the others. -->
          <additionalOptions>
            <additionalOption>-sourcepath</additionalOption>
            <additionalOption>'${project.build.sourceDirectory}'</additionalOption>
          </additionalOptions>
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <quiet>true</quiet>
          <notimestamp>true</notimestamp>
          <additionalJOptions>
            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
          </additionalJOptions>
        </configuration>
        <executions>
          <execution>
            <!-- After the tests, so that 'mvn package' does without. -->
            <id>javadoc</id>
            <phase>verify</phase>
            <goals><goal>jar</goal></goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
      <plugin>
        <!-- The published POM: target/published.xml, with versions and without all that is for our build. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <executions>
          <execution>
            <id>published</id>
            <phase>package</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <flattenedPomFilename>published.xml</flattenedPomFilename>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>src/bench/java/**/*.java</include>
              <include>docs/examples/src/**/*.java</include>
              <include>docs/examples/postgres/**/*.java</include>
              <include>src/it/packaging/**/*.java</include>
              <include>src/it/eventbus/**/*.java</include>
              <include>src/it/lan/*.java</include>
              <include>junit5/src/**/*.java</include>
              <include>deploy/kafka-connect/src/**/*.java</include>
              <include>src/it/interop/driver/**/*.java</include>
              <include>src/it/interop/released/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>2.103.0</version>
              <style>GOOGLE</style>
            </palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <!--
              The published jar. Bouncy Castle's own is signed, which breaks whoever shades it or links
              an image; and an application may need another release of it.
            -->
            <id>published</id>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <minimizeJar>true</minimizeJar>
              <artifactSet>
                <includes>
                  <include>org.bouncycastle:bcprov-jdk18on</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>org.bouncycastle</pattern>
                  <shadedPattern>io.fencewire.bouncycastle</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>org.bouncycastle:bcprov-jdk18on</artifact>
                  <excludes>
                    <exclude>META-INF/**</exclude>
                    <exclude>**/*.properties</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>module-info.class</resource>
                  <file>${project.build.directory}/module/module-info.class</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${project.basedir}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE-bouncycastle</resource>
                  <file>${project.basedir}/src/main/module/LICENSE-bouncycastle</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
          <execution>
            <id>runnable</id>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/fencewire.jar</outputFile>
              <extraJars>
                <extraJar>${project.build.directory}/program.jar</extraJar>
              </extraJars>
              <artifactSet>
                <excludes>
                  <exclude>org.bouncycastle:bcprov-jdk18on</exclude>
                </excludes>
              </artifactSet>
              <shadedArtifactAttached>false</shadedArtifactAttached>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                  </excludes>
                </filter>
                <!-- Else every start would load Hazelcast; a clustered one names it. -->
                <filter>
                  <artifact>io.vertx:vertx-hazelcast</artifact>
                  <excludes>
                    <exclude>META-INF/services/*</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.fencewire.cli.Main</mainClass>
                  <manifestEntries>
                    <Multi-Release>true</Multi-Release>
                    <Main-Verticle>io.fencewire.NodeVerticle</Main-Verticle>
                    <Implementation-Title>Fencewire</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/services/ch.qos.logback.classic.spi.Configurator</resource>
                  <file>${project.basedir}/src/main/runnable/META-INF/services/ch.qos.logback.classic.spi.Configurator</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>cluster.xml</resource>
                  <file>${project.basedir}/cluster.xml</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- After Shade, because the profile "dist" packs its jar in the same phase. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>parts</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.directory}/module"/>
                <javac srcdir="${project.basedir}/src/main/module" destdir="${project.build.directory}/module"
                       release="${maven.compiler.release}" includeantruntime="false">
                  <modulepath><path refid="maven.compile.classpath"/></modulepath>
                  <compilerarg value="--patch-module"/>
                  <compilerarg value="io.fencewire=${project.build.outputDirectory}"/>
                </javac>
                <jar destfile="${project.build.directory}/program.jar"
                     basedir="${project.build.outputDirectory}" includes="${program}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Compiling the tests is half of a build. A profile below that needs their classes undoes this. -->
    <profile>
      <id>no-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>

    <!-- A test that is named with -Dtest runs, also if it is slow, and its output is shown. -->
    <profile>
      <id>named-test</id>
      <activation>
        <property><name>test</name></property>
      </activation>
      <properties>
        <test.excludedGroups>${test.profileGroups}</test.excludedGroups>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>
    <!-- target/fencewire.tar.gz, with launchers: mvn -Pdist -DskipTests package. -Druntime adds a JVM. -->
    <profile>
      <id>dist</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>dist</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <ant dir="${project.basedir}/src/main/dist"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The tests that take more than a few seconds each: mvn -Pslow test. -->
    <profile>
      <id>slow</id>
      <properties>
        <test.excludedGroups>${test.profileGroups}</test.excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>slow</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The example project, built from the installed artifact on an empty repository, and run. -->
    <profile>
      <id>examples</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>examples</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/docs/examples/run</executable>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Times whole networks: builds target/benchmarks.jar, in place of the tests. -->
    <profile>
      <id>bench</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <test.sources>${project.basedir}/src/bench/java</test.sources>
      </properties>
      <dependencies>
        <dependency>
          <!-- Only to compile the comparison with NATS. src/bench/nats/run gets its own copy. -->
          <groupId>io.nats</groupId>
          <artifactId>jnats</artifactId>
          <version>2.27.0</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>org.bouncycastle</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.2.0</version>
            <executions>
              <execution>
                <id>benchmarks</id>
                <phase>package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <jar destfile="${project.build.directory}/benchmarks.jar"
                         basedir="${project.build.testOutputDirectory}"
                         includes="io/fencewire/bench/**"
                         excludes="io/fencewire/bench/nats/**">
                      <manifest>
                        <attribute name="Main-Class" value="io.fencewire.bench.Benchmark"/>
                        <attribute name="Class-Path" value="fencewire.jar"/>
                      </manifest>
                    </jar>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The proof: new seeds of all schedules, for -Dproof.minutes (30). See docs/internals/testing.md. -->
    <profile>
      <id>proof</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <proof.minutes/>
        <proof.schedules/>
        <proof.rules/>
        <proof.from/>
        <proof.base/>
        <proof.shrink.seconds/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>proof</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>-ea</argument>
                    <argument>-Xmx1g</argument>
                    <argument>-Dproof.minutes=${proof.minutes}</argument>
                    <argument>-Dproof.schedules=${proof.schedules}</argument>
                    <argument>-Dproof.rules=${proof.rules}</argument>
                    <argument>-Dproof.from=${proof.from}</argument>
                    <argument>-Dproof.base=${proof.base}</argument>
                    <argument>-Dproof.shrink.seconds=${proof.shrink.seconds}</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>io.fencewire.sim.proof.Proof</argument>
                    <argument>${project.build.directory}/proof</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      The fault matrix of a node in three JVMs: deploy/fault-matrix.sh runs this, and is run by it once
      the class path is known, to give it network namespaces of its own.
    -->
    <profile>
      <id>matrix</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <matrix.rounds>5</matrix.rounds>
        <matrix.peers>12</matrix.peers>
        <matrix.only>.*</matrix.only>
        <matrix.jvms>3</matrix.jvms>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>matrix</id>
                <phase>process-test-classes</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/deploy/fault-matrix.sh</executable>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>--run</argument>
                    <argument>${java.home}/bin/java</argument>
                    <classpath/>
                    <argument>${matrix.rounds}</argument>
                    <argument>${project.build.directory}/matrix</argument>
                    <argument>${matrix.peers}</argument>
                    <argument>${matrix.only}</argument>
                    <argument>${matrix.jvms}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Replication on real processes that are killed, stopped and partitioned:
      mvn -Pblackbox -DskipTests verify. docs/internals/testing.md explains the properties.
    -->
    <profile>
      <id>blackbox</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <blackbox.jar>${project.build.directory}/fencewire.jar</blackbox.jar>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>blackbox</id>
                <phase>verify</phase>
                <goals><goal>java</goal></goals>
                <configuration>
                  <mainClass>io.fencewire.blackbox.BlackBoxRunner</mainClass>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>${blackbox.jar}</argument>
                    <argument>${project.build.directory}/blackbox</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      A retail chain on real processes, under faults for two hours:
      mvn -Psoak -DskipTests verify. docs/internals/testing.md explains the properties.
    -->
    <profile>
      <id>soak</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>soak</id>
                <phase>verify</phase>
                <goals><goal>java</goal></goals>
                <configuration>
                  <mainClass>io.fencewire.soak.SoakRunner</mainClass>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>${project.build.directory}/fencewire.jar</argument>
                    <argument>${project.build.directory}/soak</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The program in JVMs of its own, and nodes of several: mvn -Pcluster test. -->
    <profile>
      <id>cluster</id>
      <properties>
        <test.excludedGroups/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>cluster | process</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Real threads and sockets at full size: mvn -Pstorm verify, which takes hours. Sizes are
      properties, as in -Dstorm.cycles=10000; docs/internals/testing.md names them all.
    -->
    <profile>
      <id>storm</id>
      <properties>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <test.forks>1</test.forks>
        <test.jit/>
        <test.excludedGroups/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>storm</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Strangers attack a real node, in some ten minutes: mvn -Pattack verify. Its table is printed, and
      kept in target/attack.md. With -Dattack.full rows have their full size.
    -->
    <profile>
      <id>attack</id>
      <properties>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <test.forks>1</test.forks>
        <test.excludedGroups/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>attack</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Metrics, board and alerts in a real Prometheus, for a minute: mvn -Pprometheus test. It needs
      prometheus and promtool, and fails where they are missing.
    -->
    <profile>
      <id>prometheus</id>
      <properties>
        <test.forks>1</test.forks>
        <test.excludedGroups/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>prometheus</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      The page in a real browser: mvn -Pbrowser test. It needs Chromium and its driver, and fails where
      they are missing.
    -->
    <profile>
      <id>browser</id>
      <properties>
        <test.forks>1</test.forks>
        <test.excludedGroups/>
        <test.uncompiled>none</test.uncompiled>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.seleniumhq.selenium</groupId>
          <artifactId>selenium-chrome-driver</artifactId>
          <version>4.55.0</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>browser</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Fuzzing: mvn -Pfuzz test. Each target runs alone in a JVM of its own, one after the other, from
      the inputs under src/test/resources, until it has had its executions or its time.
    -->
    <profile>
      <id>fuzz</id>
      <properties>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <test.forks>1</test.forks>
        <fuzz.executions>1000000</fuzz.executions>
        <fuzz.duration>1h</fuzz.duration>
        <test.argLine>-Xmx512m -XX:+EnableDynamicAgentLoading</test.argLine>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/*FuzzTest.java</include>
              </includes>
              <reuseForks>false</reuseForks>
              <environmentVariables>
                <JAZZER_FUZZ>1</JAZZER_FUZZ>
              </environmentVariables>
              <systemPropertyVariables>
                <jazzer.hooks>true</jazzer.hooks>
                <jazzer.instrument>io.fencewire.**</jazzer.instrument>
                <jazzer.max_executions>${fuzz.executions}</jazzer.max_executions>
                <jazzer.max_duration>${fuzz.duration}</jazzer.max_duration>
                <jazzer.internal.arg.0>fencewire</jazzer.internal.arg.0>
                <jazzer.internal.arg.1>-rss_limit_mb=2048</jazzer.internal.arg.1>
                <!-- The tests' own limit is longer, because their first input also starts Jazzer. -->
                <jazzer.internal.arg.2>-timeout=10</jazzer.internal.arg.2>
                <!-- The time limit of a test is the fuzzer's for one input, not for all of them. -->
                <junit.jupiter.execution.timeout.mode>disabled</junit.jupiter.execution.timeout.mode>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Static analysis: mvn -Pstrict verify. Every warning of ErrorProne is an error, except:
      EnumOrdinal: where the protocol numbers things 0, 1, 2, the ordinal is the byte on the wire.
      StringSplitter: it asks for a class of Guava, which is not here.
      NullAway holds our null annotations in main code only: a test may ask a map for what it has
      just put there, and where it is wrong the test fails, which is what tests are for.
    -->
    <profile>
      <id>strict</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <strict.checks>-Xep:EnumOrdinal:OFF -Xep:StringSplitter:OFF -XepOpt:NullAway:OnlyNullMarked=true -XepExcludedPaths:.*/eventbus/generated/.*</strict.checks>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- ErrorProne works inside of the compiler, which must be opened to it at its start. -->
              <fork>true</fork>
              <executable>${java.home}/bin/javac</executable>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-processing,-classfile,-serial</arg>
                <arg>-Werror</arg>
                <!-- It lives for a minute: to compile itself well costs a second core and saves nothing. -->
                <arg>-J-XX:TieredStopAtLevel=1</arg>
                <arg>-J-XX:+UseSerialGC</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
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
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${strict.checks} -Xep:NullAway:ERROR -Xep:DefaultLocale:ERROR</arg>
                    <arg>-Xdoclint:all,-missing</arg>
                    <arg>-XDstringConcat=inline</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${strict.checks} -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>validate</phase>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!--
      Vert.x's own event-bus tests and a generated service proxy, over the bridge: mvn -Peventbus,
      after a build. Vert.x's test-jar has service providers, which the other tests must not see.
    -->
    <profile>
      <id>eventbus</id>
      <properties>
        <test.sources>${project.basedir}/src/it/eventbus</test.sources>
        <test.classes>${project.build.directory}/eventbus/classes</test.classes>
        <test.forks>1</test.forks>
        <maven.test.additionalClasspath>src/main/runnable</maven.test.additionalClasspath>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-core</artifactId>
          <version>${vertx.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-service-proxy</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-codegen-api</artifactId>
          <version>${vertx.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.vintage</groupId>
          <artifactId>junit-vintage-engine</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <defaultGoal>clean:clean compiler:testCompile@proxies compiler:testCompile@default-testCompile surefire:test</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset><directory>${project.build.directory}/eventbus</directory></fileset>
              </filesets>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <useIncrementalCompilation>false</useIncrementalCompilation>
            </configuration>
            <executions>
              <execution>
                <!-- Apart from the tests, because the generator and its code cause warnings. -->
                <id>proxies</id>
                <configuration>
                  <proc>full</proc>
                  <testIncludes>
                    <testInclude>stock/StockService.java</testInclude>
                    <testInclude>stock/package-info.java</testInclude>
                  </testIncludes>
                  <generatedTestSourcesDirectory>${project.build.directory}/eventbus/generated</generatedTestSourcesDirectory>
                  <compilerArgs combine.self="override"/>
                  <annotationProcessors>io.vertx.codegen.processor.Processor</annotationProcessors>
                  <annotationProcessorPaths combine.self="override">
                    <path>
                      <groupId>io.vertx</groupId>
                      <artifactId>vertx-codegen-processor</artifactId>
                      <version>${vertx.version}</version>
                    </path>
                    <path>
                      <groupId>io.vertx</groupId>
                      <artifactId>vertx-service-proxy</artifactId>
                      <version>${vertx.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      The PostgreSQL example, with killed instances and hubs: mvn -Ppostgres, after a build. It needs
      Debian's server, and fails where that is missing.
    -->
    <profile>
      <id>postgres</id>
      <properties>
        <test.sources>${project.basedir}/docs/examples/postgres</test.sources>
        <test.classes>${project.build.directory}/postgres/classes</test.classes>
        <test.forks>1</test.forks>
        <test.leaks/>
        <maven.test.additionalClasspath>${project.basedir}/src/main/runnable</maven.test.additionalClasspath>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <!-- An incremental build would delete the classes of the other tests. -->
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
      </properties>
      <!-- The latest release in which all three resolve. -->
      <dependencies>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-pg-client</artifactId>
          <version>5.2.4</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-sql-client</artifactId>
          <version>5.2.4</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-sql-client-codec</artifactId>
          <version>5.2.4</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <defaultGoal>compiler:testCompile@default-testCompile surefire:test</defaultGoal>
      </build>
    </profile>
  </profiles>
</project>
