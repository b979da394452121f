<?xml version="1.0" encoding="UTF-8"?>
<!-- What Main.java needs from Maven Central; tools/engines fetches it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>wavetank.engines</groupId>
  <artifactId>microraft</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft</artifactId>
      <version>0.9</version>
    </dependency>
    <!-- Passes MicroRaft's log to the binding. MicroRaft catches most exceptions and logs them. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <version>2.0.20</version>
    </dependency>
    <!-- MicroRaft asks for SLF4J 1.7, which ignores a logger of SLF4J 2. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>2.0.20</version>
    </dependency>
  </dependencies>
</project>
