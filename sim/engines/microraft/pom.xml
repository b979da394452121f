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
    <!-- MicroRaft catches most exceptions and logs them. This puts them into failure reports. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>1.7.36</version>
    </dependency>
  </dependencies>
</project>
