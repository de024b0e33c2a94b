#!/bin/sh
# The vector store of Spring AI: see spring-ai/Vectors.java.
set -eu
sources=$(dirname "$0")/spring-ai
export MAVEN_OPTS=-XX:TieredStopAtLevel=1 # it runs for some seconds only
mvn --quiet --batch-mode --file "$sources/pom.xml" dependency:build-classpath -Dmdep.outputFile="$PWD/jars"
"$JAVA" -XX:TieredStopAtLevel=1 -classpath "$(cat jars)" "$sources/Vectors.java" "$1" "$2"
