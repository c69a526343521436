<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>core-cluster</artifactId>
  <packaging>pom</packaging>
  <name>Spillway: core cluster</name>
  <modules>
    <module>cluster-api</module>
    <module>erasure-codec</module>
    <module>data-directory</module>
    <module>link</module>
    <module>container-file</module>
    <module>raft-log</module>
    <module>directory</module>
    <module>chunks</module>
    <module>keys</module>
    <module>cluster</module>
    <module>membership</module>
    <module>format1-migration</module>
    <module>identity</module>
    <module>functions</module>
    <module>line</module>
  </modules>
</project>
