<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>connectors</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>mount</artifactId>
  <name>Spillway: file system</name>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>transfer</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId></dependency>
    <dependency><groupId>org.cryptomator</groupId><artifactId>jfuse-api</artifactId></dependency>
    <dependency><groupId>org.cryptomator</groupId><artifactId>jfuse-linux-amd64</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.cryptomator</groupId><artifactId>jfuse-linux-aarch64</artifactId><scope>runtime</scope></dependency>
  </dependencies>
</project>
