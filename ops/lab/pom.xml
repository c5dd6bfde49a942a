<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.silkkv</groupId>
    <artifactId>silkkv</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>silkkv-lab</artifactId>
  <name>SilkKV lab</name>
  <description>Benchmarks, their peers, and chaos tests</description>

  <properties>
    <!-- Beside the distribution's lib/, where the launcher looks. The release archive leaves it out. -->
    <dist.dir>${project.basedir}/../target/dist</dist.dir>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-ops</artifactId>
    </dependency>
    <!-- The peer in benchmarks. Not shipped: it brings a second Netty that gRPC might choose. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The peer of the engine in benchmarks; not shipped either. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <classifier>linux64</classifier>
      <scope>provided</scope>
    </dependency>
    <!-- Another peer; here to compile against, its processes run with dist/peers/rheakv. -->
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-rheakv-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>bolt</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-engine</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-ops</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.commonmark</groupId>
      <artifactId>commonmark-ext-gfm-tables</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- This module sees all others, so the architecture is tested here. -->
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <!-- Byte Buddy, with which tests put bugs into nodes, names annotations that it does not bring. -->
                <arg>-Xlint:-classfile</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <configuration>
          <!-- A command-line program prints. -->
          <bundledSignatures combine.self="override">
            <bundledSignature>jdk-unsafe</bundledSignature>
          </bundledSignatures>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- jetcd and its tree lie apart: only etcd's load generator of bench cluster sees them. -->
          <execution>
            <id>dist-peer-etcd</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>provided</includeScope>
              <excludeGroupIds>org.rocksdb,com.alipay.sofa</excludeGroupIds>
              <outputDirectory>${dist.dir}/peers/etcd</outputDirectory>
            </configuration>
          </execution>
          <!-- RocksDB lies apart too: only the workers of bench engine see it. -->
          <execution>
            <id>dist-peer-rocksdb</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>provided</includeScope>
              <includeGroupIds>org.rocksdb</includeGroupIds>
              <outputDirectory>${dist.dir}/peers/rocksdb</outputDirectory>
            </configuration>
          </execution>
          <!--
            RheaKV's tree as its own pom resolves it, whatever versions we use: protobuf 3, Netty
            4.1, RocksDB 8. Only its servers and its load generator see it.
          -->
          <execution>
            <id>dist-peer-rheakv</id>
            <phase>package</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${dist.dir}/peers/rheakv</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>com.alipay.sofa</groupId><artifactId>jraft-rheakv-core</artifactId><version>${jraft.version}</version></artifactItem>
                <artifactItem><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft.version}</version></artifactItem>
                <artifactItem><groupId>com.alipay.sofa</groupId><artifactId>bolt</artifactId><version>${bolt.version}</version></artifactItem>
                <artifactItem><groupId>com.alipay.sofa</groupId><artifactId>hessian</artifactId><version>3.3.6</version></artifactItem>
                <artifactItem><groupId>com.alipay.sofa.common</groupId><artifactId>sofa-common-tools</artifactId><version>1.0.12</version></artifactItem>
                <artifactItem><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>3.5.1</version></artifactItem>
                <artifactItem><groupId>com.lmax</groupId><artifactId>disruptor</artifactId><version>3.3.7</version></artifactItem>
                <artifactItem><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.8.0</version></artifactItem>
                <artifactItem><groupId>commons-lang</groupId><artifactId>commons-lang</artifactId><version>2.6</version></artifactItem>
                <artifactItem><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics-core.version}</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-all</artifactId><version>4.1.42.Final</version></artifactItem>
                <artifactItem><groupId>io.protostuff</groupId><artifactId>protostuff-api</artifactId><version>1.6.0</version></artifactItem>
                <artifactItem><groupId>io.protostuff</groupId><artifactId>protostuff-collectionschema</artifactId><version>1.6.0</version></artifactItem>
                <artifactItem><groupId>io.protostuff</groupId><artifactId>protostuff-core</artifactId><version>1.6.0</version></artifactItem>
                <artifactItem><groupId>io.protostuff</groupId><artifactId>protostuff-runtime</artifactId><version>1.6.0</version></artifactItem>
                <artifactItem><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>5.5.0</version></artifactItem>
                <artifactItem><groupId>net.java.dev.jna</groupId><artifactId>jna-platform</artifactId><version>4.4.0</version></artifactItem>
                <artifactItem><groupId>net.openhft</groupId><artifactId>affinity</artifactId><version>3.1.7</version></artifactItem>
                <artifactItem><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.21</version></artifactItem>
                <artifactItem><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>2.1.1</version></artifactItem>
                <artifactItem><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>6.0</version></artifactItem>
                <artifactItem><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>8.8.1</version><classifier>linux64</classifier></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-own-jar</id>
            <phase>package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${dist.dir}/lab</outputDirectory>
              <resources>
                <resource>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>${project.build.finalName}.jar</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>sdk</id>
      <activation>
        <property>
          <name>!no-release</name>
        </property>
      </activation>
      <dependencies>
        <!-- For its API promise. Without the SDK, whose classes would double the client's. -->
        <dependency>
          <groupId>io.silkkv</groupId>
          <artifactId>silkkv-testkit</artifactId>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>io.silkkv</groupId>
              <artifactId>silkkv-sdk</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
