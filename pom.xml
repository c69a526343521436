<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.spillway</groupId>
  <artifactId>spillway</artifactId>
  <version>1.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Spillway</name>
  <description>A multi-cloud tiering and replication appliance</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>core-cluster</module>
    <module>policies</module>
    <module>connectors</module>
    <module>tiering-engine/packs</module>
    <module>tiering-engine/engine</module>
    <module>replication</module>
    <module>tiering-engine/service</module>
    <module>tiering-engine/shares</module>
    <module>appliance/cli</module>
    <module>appliance/statistics</module>
    <module>appliance/node</module>
    <module>dashboard</module>
    <module>appliance</module>
    <module>appliance/demo</module>
    <module>localstack-tests</module>
    <module>localstack-tests/bench</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- Libraries: each version stands here once; docs/internals/adr/0002-libraries.md says why these. -->
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <axe.version>4.11.3</axe.version>
    <aws-crt.version>0.50.1</aws-crt.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <azure-sdk.version>1.3.10</azure-sdk.version>
    <b2-sdk.version>6.2.1</b2-sdk.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <caffeine.version>3.3.1</caffeine.version>
    <cel.version>0.15.0</cel.version>
    <error-prone.version>2.54.0</error-prone.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <hash4j.version>0.32.0</hash4j.version>
    <jazzer.version>0.30.0</jazzer.version>
    <lz4-java.version>1.17.1</lz4-java.version>
    <chicory.version>1.7.5</chicory.version>
    <asm.version>9.10.1</asm.version>
    <!-- The lines that the AWS SDK uses. From 5.7 on, the client asks the JVM for a proxy whenever the SDK sets none,
         so a target whose route is direct would go through the node's proxy. -->
    <httpclient5.version>5.6.6</httpclient5.version>
    <httpcore5.version>5.4.4</httpcore5.version>
    <!-- The HTTP client of the B2 SDK. -->
    <httpclient4.version>4.5.14</httpclient4.version>
    <httpcore4.version>4.4.16</httpcore4.version>
    <guava.version>33.8.0-jre</guava.version>
    <jackson.version>2.23.1</jackson.version>
    <jfuse.version>0.7.3</jfuse.version>
    <jakarta-inject.version>2.0.1</jakarta-inject.version>
    <htmx.version>2.0.11</htmx.version>
    <uplot.version>1.6.30</uplot.version>
    <jspecify.version>1.0.1</jspecify.version>
    <jte.version>3.2.5</jte.version>
    <junit.version>5.14.5</junit.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.1</micrometer.version>
    <micronaut.version>4.10.21</micronaut.version>
    <!-- The BOM names 6.20.1, whose own POM imports a BOM that cannot be resolved. -->
    <micronaut-openapi.version>6.20.0</micronaut-openapi.version>
    <!-- From 4.2.22 on, the decoder of forms calls a method that Micronaut 4 does not implement, and no login works. -->
    <netty.version>4.2.21.Final</netty.version>
    <nimbus.version>10.11.2</nimbus.version>
    <nullaway.version>0.14.4</nullaway.version>
    <gson.version>2.15.0</gson.version>
    <playwright.version>1.66.1</playwright.version>
    <protobuf.version>4.37.1</protobuf.version>
    <ratis.version>3.3.1</ratis.version>
    <ratis-thirdparty.version>1.1.2</ratis-thirdparty.version>
    <reactor.version>3.9.1</reactor.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <smbj.version>0.15.0</smbj.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <swagger.version>2.2.56</swagger.version>
    <unboundid.version>7.0.7</unboundid.version>
    <angus-mail.version>2.0.5</angus-mail.version>
    <jakarta-mail.version>2.1.5</jakarta-mail.version>
    <greenmail.version>2.1.19</greenmail.version>
    <zstd.version>1.6.0-3</zstd.version>

    <!-- Lint exclusions, each with its reason:
         serial: our exceptions are never serialised (Java serialisation is banned);
         processing: annotations of wiring are claimed by no processor in most modules;
         classfile: some libraries ship annotations whose classes they do not ship. -->
    <lint>all,-serial,-processing,-classfile</lint>
    <!-- Keeps JDK 25 quiet: SQLite, Netty and zstd load native code, protobuf still uses Unsafe. -->
    <jvm.quiet>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.quiet>
    <!-- Tests are short: the second compiler costs them a quarter of their CPU time and never pays it back. -->
    <tests.compilers>-XX:TieredStopAtLevel=1</tests.compilers>
    <tests.heap>512m</tests.heap>
    <!-- With the default sizes, loading and compiling classes sets off full collections. Huge pages save page faults. -->
    <surefire.jvm>-Xmx${tests.heap} -XX:+UseSerialGC ${tests.compilers} -XX:ReservedCodeCacheSize=400m -XX:MetaspaceSize=256m -XX:+UseTransparentHugePages -Xlog:pagesize=off ${tests.bytecode}</surefire.jvm>
    <!-- Loading classes is much of a test's time. A module that generates bytecode empties this, so that it is verified. -->
    <tests.bytecode>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</tests.bytecode>
    <!-- Where tests put their folders; mvnw names one in memory. -->
    <tests.folder>${java.io.tmpdir}</tests.folder>
    <!-- Otherwise a node in the tests' own process unpacks the native libraries into a folder that goes with one test. -->
    <tests.folders>-Djava.io.tmpdir=${tests.folder} -DZstdTempFolder=${tests.folder} -Dio.netty.native.workdir=${tests.folder} -Dorg.sqlite.tmpdir=${tests.folder} -Dorg.apache.ratis.thirdparty.io.netty.native.workdir=${tests.folder}</tests.folders>
    <!-- A test that hangs fails with its stack, even if it ignores interrupts. Its output file has the other threads. -->
    <tests.timeout>25m</tests.timeout>
    <tests.watchdog>-Djunit.jupiter.execution.timeout.default=${tests.timeout} -Djunit.jupiter.execution.timeout.thread.mode.default=SEPARATE_THREAD -Djunit.jupiter.execution.timeout.threaddump.enabled=true</tests.watchdog>
    <!-- True where tests mostly wait. Then four test classes run at once. -->
    <tests.wait>false</tests.wait>
    <!-- Tests provoke errors, and what is logged of them goes to target/*-reports/CLASS-output.txt. -->
    <tests.quiet>true</tests.quiet>
    <unit.test.reports>surefire-reports</unit.test.reports>
    <system.test.reports>failsafe-reports</system.test.reports>
    <!-- The tests of "verify". .ci/long runs the other ones; docs/internals/testing.md describes the stages. -->
    <unit.test.groups>!slow</unit.test.groups>
    <system.test.groups>journey</system.test.groups>
    <!-- The tests of .ci/qualify. Each tag has a profile of its name. -->
    <excluded.test.groups>faults,packages,releases,s3-services,fuzz,programs,sso,nfs</excluded.test.groups>
    <faults>false</faults>
    <javac.on-warning>-Werror</javac.on-warning>
    <!-- Every warning fails the build, except these, which are a matter of taste. -->
    <error-prone.warnings>-Xep:MissingSummary:OFF -Xep:OperatorPrecedence:OFF -Xep:EnumOrdinal:OFF -Xep:LongDoubleConversion:OFF -Xep:StringSplitter:OFF -Xep:StringConcatToTextBlock:OFF</error-prone.warnings>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Ours. -->
      <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>data-directory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>link</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>raft-log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>chunks</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>keys</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>statistics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>format1-migration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>erasure-codec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-directory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-b2</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-azure</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-azure</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>cloud-ec2</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>s3-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>swift-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>transfer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>shares</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>mount</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>membership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>notifications</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>functions</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>identity</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>tiering-service</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>admin-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>dashboard</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spillway</groupId><artifactId>appliance</artifactId><version>${project.version}</version></dependency>

      <!-- All other BOMs and versions come before the Micronaut BOM, which would lower many of them. -->
      <dependency><groupId>com.azure</groupId><artifactId>azure-sdk-bom</artifactId><version>${azure-sdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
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
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-bom</artifactId><version>${slf4j.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>io.micronaut.openapi</groupId><artifactId>micronaut-openapi</artifactId><version>${micronaut-openapi.version}</version></dependency>
      <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId><version>${reactor.version}</version></dependency>
      <dependency><groupId>io.swagger.core.v3</groupId><artifactId>swagger-annotations</artifactId><version>${swagger.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk.crt</groupId><artifactId>aws-crt</artifactId><version>${aws-crt.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>com.hierynomus</groupId><artifactId>smbj</artifactId><version>${smbj.version}</version></dependency>
      <dependency><groupId>com.unboundid</groupId><artifactId>unboundid-ldapsdk</artifactId><version>${unboundid.version}</version></dependency>
      <dependency><groupId>org.eclipse.angus</groupId><artifactId>angus-mail</artifactId><version>${angus-mail.version}</version></dependency>
      <dependency><groupId>jakarta.mail</groupId><artifactId>jakarta.mail-api</artifactId><version>${jakarta-mail.version}</version></dependency>
      <dependency><groupId>com.icegreen</groupId><artifactId>greenmail</artifactId><version>${greenmail.version}</version>
        <!-- It bundles a second copy of Angus Mail, and JUnit 4. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.backblaze.b2</groupId><artifactId>b2-sdk-core</artifactId><version>${b2-sdk.version}</version>
      </dependency>
      <dependency>
        <groupId>com.backblaze.b2</groupId><artifactId>b2-sdk-httpclient</artifactId><version>${b2-sdk.version}</version>
        <exclusions>
          <!-- jcl-over-slf4j stands in for it. -->
          <exclusion><groupId>commons-logging</groupId><artifactId>commons-logging</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- The SDK's HTTP client, in the last releases of its line instead of the older ones that it names. -->
      <dependency><groupId>org.apache.httpcomponents</groupId><artifactId>httpclient</artifactId><version>${httpclient4.version}</version>
        <exclusions><exclusion><groupId>commons-logging</groupId><artifactId>commons-logging</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.apache.httpcomponents</groupId><artifactId>httpcore</artifactId><version>${httpcore4.version}</version></dependency>
      <dependency><groupId>com.dylibso.chicory</groupId><artifactId>wasm</artifactId><version>${chicory.version}</version></dependency>
      <dependency><groupId>com.dylibso.chicory</groupId><artifactId>runtime</artifactId><version>${chicory.version}</version></dependency>
      <dependency><groupId>com.dylibso.chicory</groupId><artifactId>compiler</artifactId><version>${chicory.version}</version></dependency>
      <dependency><groupId>com.dylibso.chicory</groupId><artifactId>wabt</artifactId><version>${chicory.version}</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm-commons</artifactId><version>${asm.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><version>${httpclient5.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><version>${httpcore5.version}</version></dependency>
      <dependency><groupId>org.cryptomator</groupId><artifactId>jfuse-api</artifactId><version>${jfuse.version}</version></dependency>
      <dependency><groupId>org.cryptomator</groupId><artifactId>jfuse-linux-amd64</artifactId><version>${jfuse.version}</version></dependency>
      <dependency><groupId>org.cryptomator</groupId><artifactId>jfuse-linux-aarch64</artifactId><version>${jfuse.version}</version></dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>${bouncycastle.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId><version>9.2.1</version></dependency>
      <!-- cel-java uses it too. -->
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.9</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>common</artifactId><version>${cel.version}</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>compiler</artifactId><version>${cel.version}</version></dependency>
      <dependency><groupId>dev.cel</groupId><artifactId>runtime</artifactId><version>${cel.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4-java.version}</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-proto</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId><version>${ratis-thirdparty.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${error-prone.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>gg.jte</groupId><artifactId>jte-runtime</artifactId><version>${jte.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>htmx.org</artifactId><version>${htmx.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>${playwright.version}</version></dependency>
      <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><version>${axe.version}</version></dependency>
      <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>dequeutilites</artifactId><version>${axe.version}</version></dependency>
      <dependency><groupId>jakarta.inject</groupId><artifactId>jakarta.inject-api</artifactId><version>${jakarta-inject.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5-api</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>

      <dependency>
        <groupId>io.micronaut.platform</groupId>
        <artifactId>micronaut-platform</artifactId>
        <version>${micronaut.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Every module: null marks on main code, JUnit and AssertJ on tests. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-params</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <proc>none</proc>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:${lint}</arg>
              <arg>${javac.on-warning}</arg>
              <!-- Each invokedynamic concatenation would add method types, of which an AOT cache holds only 24,576. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${surefire.jvm} ${jvm.quiet} ${tests.folders} ${tests.watchdog}</argLine>
            <reportsDirectory>${project.build.directory}/${unit.test.reports}</reportsDirectory>
            <groups>${unit.test.groups}</groups>
            <excludedGroups>${excluded.test.groups}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>${tests.quiet}</redirectTestOutputToFile>
            <!-- With more seeds in the profile "faults". -->
            <systemPropertyVariables><spillway.faults>${faults}</spillway.faults></systemPropertyVariables>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled = ${tests.wait}
                junit.jupiter.execution.parallel.mode.default = same_thread
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = 4
                junit.jupiter.execution.parallel.config.fixed.max-pool-size = 4
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <reportsDirectory>${project.build.directory}/${system.test.reports}</reportsDirectory>
            <summaryFile>${project.build.directory}/${system.test.reports}/failsafe-summary.xml</summaryFile>
            <argLine>${surefire.jvm} ${jvm.quiet} ${tests.folders} ${tests.watchdog}</argLine>
            <groups>${system.test.groups}</groups>
            <excludedGroups>${excluded.test.groups}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>${tests.quiet}</redirectTestOutputToFile>
          </configuration>
          <executions>
            <execution>
              <goals><goal>integration-test</goal><goal>verify</goal></goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <eclipse>
                <file>${maven.multiModuleProjectDirectory}/.mvn/eclipse-format.xml</file>
              </eclipse>
              <importOrder><order>java|javax,,\#</order></importOrder>
              <toggleOffOn/>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- Error Prone, NullAway, the formatter, the rules for dependencies, and the linters of scripts. CI uses it. -->
      <id>checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <!-- Without the compiler's records, the checks also read the sources that a plain build has compiled. -->
              <execution>
                <id>compile-again</id>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset><directory>${project.build.directory}/maven-status</directory></fileset>
                    <!-- Only those records would remove the definition of a bean that is gone or renumbered. -->
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                      <includes><include>**/*$Definition*</include></includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <version>3.8.0</version>
            <executions>
              <execution>
                <id>enforce</id>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                    <requireJavaVersion><version>[25,)</version><message>Maven has to run on a JDK 25; ./mvnw finds one by itself.</message></requireJavaVersion>
                    <banDuplicatePomDependencyVersions/>
                    <requirePluginVersions><unCheckedPluginList>org.apache.maven.plugins:maven-deploy-plugin,org.apache.maven.plugins:maven-site-plugin</unCheckedPluginList></requirePluginVersions>
                    <bannedDependencies>
                      <searchTransitive>true</searchTransitive>
                      <excludes>
                        <exclude>commons-logging:commons-logging</exclude>
                        <exclude>log4j:log4j</exclude>
                        <exclude>junit:junit:*:*:compile</exclude>
                      </excludes>
                    </bannedDependencies>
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
                <goals><goal>check</goal></goals>
                <phase>process-sources</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>analyze</id>
                <goals><goal>analyze-only</goal></goals>
                <configuration>
                  <failOnWarning>true</failOnWarning>
                  <ignoreNonCompile>true</ignoreNonCompile>
                  <ignoredUsedUndeclaredDependencies>
                    <!-- It carries a copy of JSpecify's annotations and comes with the cluster; we use JSpecify's own. -->
                    <dependency>org.apache.ratis:ratis-thirdparty-misc</dependency>
                  </ignoredUsedUndeclaredDependencies>
                  <ignoredUnusedDeclaredDependencies>
                    <!-- On every module by the parent; a module without tests or nullable types does not use them. -->
                    <dependency>org.jspecify:jspecify</dependency>
                    <dependency>org.junit.jupiter:*</dependency>
                    <dependency>org.assertj:assertj-core</dependency>
                  </ignoredUnusedDeclaredDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
                <!-- Only through this API does javac heed procloader. .ci/run provides that class. -->
                <forceLegacyJavacApi>true</forceLegacyJavacApi>
                <compilerArgs combine.children="append">
                  <arg>-XDprocloader=SharedPluginLoader</arg>
                  <!-- That API also warns of missing jars in the Class-Path of a library's manifest. -->
                  <arg>-Xlint:-path</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                </compilerArgs>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${error-prone.warnings} -XepDisableWarningsInGeneratedCode -Xep:RemoveUnusedImports:WARN -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- With the profile checks: Error Prone on all test classes but those of -Derror-prone.old-tests=A|B, which .ci/old-tests prints. All would take two minutes of each build. -->
      <id>test-checks</id>
      <activation><property><name>error-prone.old-tests</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${error-prone.warnings} -Xep:NullAway:OFF -XepOpt:NullAway:OnlyNullMarked=true -XepExcludedPaths:.*/(${error-prone.old-tests})[.]java</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- The jars alone, for the launcher. Unlike skipped plugins, unbound ones are not even downloaded. -->
      <id>bare</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <!-- Of tests only. -->
            <configuration><skip>true</skip></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The long fault matrices: many rounds of kills and power cuts, crash points on LocalStack. -->
      <id>faults</id>
      <properties>
        <excluded.test.groups>packages,releases,s3-services,fuzz,programs,sso,nfs</excluded.test.groups>
        <unit.test.groups/>
        <system.test.groups/>
        <faults>true</faults>
        <tests.timeout>4h</tests.timeout>
      </properties>
    </profile>
    <profile>
      <!-- The packages, the image and the chart, and the tests that install them. -->
      <id>packages</id>
      <properties>
        <system.test.groups>journey | packages</system.test.groups>
        <excluded.test.groups>faults,releases,s3-services,fuzz,programs,sso,nfs</excluded.test.groups>
      </properties>
    </profile>
    <profile>
      <!-- This build beside released ones, which are built from the repository's history. -->
      <id>releases</id>
      <properties>
        <system.test.groups>journey | releases</system.test.groups>
        <excluded.test.groups>faults,packages,s3-services,sso,fuzz,programs,nfs</excluded.test.groups>
      </properties>
    </profile>
    <profile>
      <!-- Single sign-on with Debian's slapd and npm's oidc-provider. -->
      <id>sso</id>
      <properties>
        <system.test.groups>journey | sso</system.test.groups>
        <excluded.test.groups>faults,packages,releases,s3-services,fuzz,programs,nfs</excluded.test.groups>
      </properties>
    </profile>
    <profile>
      <!-- Shares on the kernel's NFS server, in User-Mode Linux guests that mmdebstrap builds from Debian's packages. -->
      <id>nfs</id>
      <properties>
        <system.test.groups>journey | nfs</system.test.groups>
        <excluded.test.groups>faults,packages,releases,s3-services,fuzz,programs,sso</excluded.test.groups>
      </properties>
    </profile>
    <profile>
      <!-- The target contract on real MinIO, SeaweedFS and Garage servers, which micromamba installs from conda-forge. -->
      <id>s3-services</id>
      <properties>
        <system.test.groups>journey | s3-services</system.test.groups>
        <excluded.test.groups>faults,packages,releases,fuzz,programs,sso,nfs</excluded.test.groups>
      </properties>
    </profile>
    <profile>
      <!-- Jazzer on the parsers of policies, forms and chunked bodies. -->
      <id>fuzz</id>
      <properties>
        <excluded.test.groups>faults,packages,releases,s3-services,programs,sso,nfs</excluded.test.groups>
        <!-- Jazzer keeps its own time. -->
        <tests.watchdog/>
      </properties>
    </profile>
    <profile>
      <!-- Real programs as S3 clients, from Debian, conda-forge, PyPI and Maven Central. -->
      <id>programs</id>
      <properties>
        <system.test.groups>journey | programs</system.test.groups>
        <excluded.test.groups>faults,packages,releases,s3-services,fuzz,sso,nfs</excluded.test.groups>
      </properties>
    </profile>
    <profile>
      <!-- A test that -Dtest names runs although it is slow. -->
      <id>named-unit-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><unit.test.groups/></properties>
    </profile>
    <profile>
      <!-- A test that -Dit.test names runs although it is no journey. -->
      <id>named-system-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><system.test.groups/></properties>
    </profile>
  </profiles>
</project>
