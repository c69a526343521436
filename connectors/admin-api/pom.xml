<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>connectors</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>admin-api</artifactId>
  <name>Spillway: administration API</name>

  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>io.micronaut</groupId><artifactId>micronaut-core</artifactId></dependency>
    <dependency><groupId>io.micronaut</groupId><artifactId>micronaut-inject</artifactId></dependency>
    <dependency><groupId>io.micronaut.serde</groupId><artifactId>micronaut-serde-api</artifactId></dependency>
    <dependency><groupId>io.micronaut.serde</groupId><artifactId>micronaut-serde-jackson</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <proc>full</proc>
          <!-- Otherwise the processors come with an older core than their own. -->
          <annotationProcessorPathsUseDepMgmt>true</annotationProcessorPathsUseDepMgmt>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>io.micronaut</groupId><artifactId>micronaut-inject-java</artifactId></path>
            <path><groupId>io.micronaut.serde</groupId><artifactId>micronaut-serde-processor</artifactId></path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution><id>default-testCompile</id><configuration><proc>none</proc></configuration></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
