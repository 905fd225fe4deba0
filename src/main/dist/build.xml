<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds target/fencewire.tar.gz from the runnable jar. The Maven profile "dist" calls it. -->
<project default="archive">
  <property name="work" location="${project.build.directory}/dist"/>
  <property name="root" location="${work}/fencewire"/>

  <target name="files">
    <delete dir="${work}"/>
    <copy file="${project.build.directory}/fencewire.jar" todir="${root}/lib"/>
    <copy file="../../../LICENSE" todir="${root}"/>
    <copy todir="${root}/bin">
      <fileset dir="bin"/>
    </copy>
    <fixcrlf file="${root}/bin/fencewire" eol="lf"/>
    <fixcrlf file="${root}/bin/fencewire.cmd" eol="crlf"/>
  </target>

  <macrodef name="list-classes">
    <attribute name="command"/>
    <sequential>
      <java jar="${root}/lib/fencewire.jar" fork="true" failonerror="true" output="${work}/@{command}.log" logError="true">
        <jvmarg value="-XX:TieredStopAtLevel=1"/>
        <jvmarg value="-XX:DumpLoadedClassList=${work}/@{command}.classes"/>
        <arg value="@{command}"/>
      </java>
    </sequential>
  </macrodef>

  <!-- A class archive fits only one JVM, so the launcher makes it from this list. Two lists have the same ids, so those go. -->
  <target name="classes" depends="files">
    <list-classes command="demo"/>
    <list-classes command="help"/>
    <concat destfile="${root}/lib/classes.txt">
      <fileset dir="${work}" includes="*.classes"/>
      <filterchain>
        <tokenfilter>
          <replaceregex pattern=" id: \d+$" replace=""/>
          <!-- A class of another loader names its parents by those ids. -->
          <containsregex pattern="^(@.*|[\w/$]+)$"/>
        </tokenfilter>
        <sortfilter reverse="true"/>
        <uniqfilter/>
      </filterchain>
    </concat>
  </target>

  <target name="runtime" depends="files" if="${runtime}">
    <exec executable="${java.home}/bin/jlink" failonerror="true">
      <arg line="-J-XX:TieredStopAtLevel=1 --no-header-files --no-man-pages"/>
      <arg line="--add-modules java.logging,java.naming,java.sql,java.xml,jdk.charsets"/>
      <arg line="--add-modules jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported"/>
      <!-- For JMX, agents and debuggers in JAVA_OPTS. -->
      <arg line="--add-modules jdk.management.agent,java.instrument,jdk.jdwp.agent"/>
      <arg value="--output"/>
      <arg file="${root}/runtime"/>
    </exec>
  </target>

  <target name="archive" depends="classes, runtime">
    <property name="programs" value="**/bin/*,**/lib/jspawnhelper"/>
    <tar destfile="${project.build.directory}/fencewire.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${root}" prefix="fencewire" excludes="${programs}"/>
      <tarfileset dir="${root}" prefix="fencewire" includes="${programs}" filemode="755"/>
    </tar>
  </target>
</project>
