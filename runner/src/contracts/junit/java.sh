#!/bin/sh
# Starts the prepared JDK in the folder $0. The libraries come first, so that no submitted class replaces JUnit's.
home=/opt/lectern/junit
cd "./$0" || exit
if grep -q enable-preview $home/options; then set -- --enable-preview "$@"; fi

export PATH="$home/jdk/bin:$PATH"
exec java -XX:+UseSerialGC -Djava.awt.headless=true -cp "$home/driver:$(cat $home/libraries):/tmp/classes" "$@"
