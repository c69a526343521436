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
  <artifactId>shares</artifactId>
  <name>Spillway: file shares</name>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>container-file</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-service</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>transfer</artifactId></dependency>
    <dependency><groupId>com.hierynomus</groupId><artifactId>smbj</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
</project>
