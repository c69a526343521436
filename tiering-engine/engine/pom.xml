<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>tiering-engine</artifactId>
  <name>Spillway: tiering engine</name>
  <properties>
    <tests.wait>true</tests.wait>
    <!-- These tests encrypt much, and only the second compiler uses the processor's instructions for AES-GCM and digests.
         Its thresholds are out of reach for all other methods, and the first compiler collects no profiles for it. -->
    <tests.compilers>
      -XX:+UnlockDiagnosticVMOptions -XX:TypeProfileLevel=0 -XX:-C1ProfileBranches -XX:-C1ProfileCalls
      -XX:-C1ProfileVirtualCalls -XX:-C1ProfileInlinedCalls -XX:-C1ProfileCheckcasts
      -XX:Tier3InvokeNotifyFreqLog=26 -XX:Tier3BackedgeNotifyFreqLog=28
      -XX:Tier4InvocationThreshold=1500000000 -XX:Tier4MinInvocationThreshold=1500000000
      -XX:Tier4CompileThreshold=1500000000 -XX:Tier4BackEdgeThreshold=1500000000 -XX:CompileCommand=quiet
      -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GHASH::update,0.0000002
      -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::crypt,0.0000002
      -XX:CompileCommand=CompileThresholdScaling,sun.security.provider.*::implCompress*,0.000002
    </tests.compilers>
  </properties>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>chunks</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The crash matrix: the system tests run it on other targets. -->
          <execution><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <properties>
            <!-- For the crash matrix alone, which asks for it: much of a recovery is waiting. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 4
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = 4
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
