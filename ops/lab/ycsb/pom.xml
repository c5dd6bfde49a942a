<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.silkkv</groupId>
    <artifactId>silkkv</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>silkkv-ycsb</artifactId>
  <name>SilkKV YCSB binding</name>
  <description>Runs the Yahoo! Cloud Serving Benchmark against a cluster</description>

  <dependencies>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-sdk</artifactId>
    </dependency>
    <dependency>
      <groupId>site.ycsb</groupId>
      <artifactId>core</artifactId>
      <version>${ycsb.version}</version>
    </dependency>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- All that YCSB needs beside this module's jar. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>silkkv-sdk,slf4j-api,core,htrace-core4,jackson-core-asl,jackson-mapper-asl,HdrHistogram</includeArtifactIds>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
