#!/bin/sh
# Starts the next `java` in PATH, and tells it the memory limit. Options on the command line come later, so they win.
IFS=:
for folder in ${PATH##*/run/lectern/overrides:}; do
    if [ -f "$folder/java" ] && [ -x "$folder/java" ] && [ "$folder" != /run/lectern/overrides ]; then
        exec "$folder/java" @OPTIONS@ "$@"
    fi
done
echo 'java: command not found' >&2
exit 127
