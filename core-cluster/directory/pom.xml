<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>core-cluster</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>directory</artifactId>
  <name>Spillway: directory</name>
  <properties>
    <tests.wait>true</tests.wait>
  </properties>
  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>link</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>raft-log</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId><type>test-jar</type></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The store's tests build on these fixtures. -->
          <execution><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
