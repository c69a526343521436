<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>connectors</artifactId>
  <packaging>pom</packaging>
  <name>Spillway: connectors</name>
  <modules>
    <module>cloud-api</module>
    <module>cloud-directory</module>
    <module>cloud-s3</module>
    <module>cloud-b2</module>
    <module>cloud-azure</module>
    <module>cloud-ec2</module>
    <module>s3-gateway</module>
    <module>swift-gateway</module>
    <module>transfer</module>
    <module>mount</module>
    <module>notifications</module>
    <module>admin-api</module>
  </modules>
</project>
