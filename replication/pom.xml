<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>replication</artifactId>
  <name>Spillway: replication</name>
  <properties>
    <tests.wait>true</tests.wait>
  </properties>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>chunks</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>keys</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>link</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
