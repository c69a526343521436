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
  <artifactId>cli</artifactId>
  <name>Spillway: client commands</name>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>admin-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>data-directory</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
