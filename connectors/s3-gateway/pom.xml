<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>connectors</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>s3-gateway</artifactId>
  <name>Spillway: S3 gateway</name>
  <properties>
    <tests.wait>true</tests.wait>
  </properties>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>chunks</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <!-- The native halves of epoll; where neither fits, the gateway runs on NIO. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>

    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- A real store with a real target, for objects whose bytes are in a cloud. -->
    <dependency><groupId>io.spillway</groupId><artifactId>cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>auth</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>aws-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-client-spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>regions</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sdk-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId><scope>test</scope></dependency>
    <!-- CRC64NVME in the SDK. -->
    <dependency><groupId>software.amazon.awssdk.crt</groupId><artifactId>aws-crt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
