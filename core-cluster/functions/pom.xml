<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>core-cluster</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>functions</artifactId>
  <name>Spillway: functions</name>
  <properties>
    <tests.bytecode/>
  </properties>
  <dependencies>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>wasm</artifactId></dependency>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>compiler</artifactId></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm-commons</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId></dependency>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>wabt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
  </dependencies>
</project>
