<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>policies</artifactId>
  <name>Spillway: policies</name>
  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <!-- In the signatures of cel-java; our code names none of its types. -->
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>dev.cel</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>dev.cel</groupId><artifactId>compiler</artifactId></dependency>
    <dependency><groupId>dev.cel</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
  </dependencies>
</project>
