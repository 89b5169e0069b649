#!/bin/sh
# Runs with network access. Prepares the project with the driver's sources in $0, and packs the result into $1.
for tool in javac mvn; do
    if ! command -v $tool >/dev/null; then
        echo "The runner has no \`$tool\`. Install Maven and a JDK in a setup.sh, or name an --image."
        exit 1
    fi
done

export MAVEN_OPTS="-XX:TieredStopAtLevel=1 $MAVEN_OPTS"
java -XX:TieredStopAtLevel=1 "$0/Prepare.java" "$0" && tar -C / -cf "$1" opt/lectern/junit
