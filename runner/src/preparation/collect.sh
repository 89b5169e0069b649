#!/bin/sh
# Runs with network access after the tests. Fetches what the tests didn't reach, and packs all downloads into $0.
# $1 lists the tests' download commands. The other arguments are the Python packages that they name.
commands=$1
shift
wheels=/opt/lectern/wheels
mkdir -p $wheels
uses() { printf '%s\n' "$commands" | grep -Eq "(^|[ /])($1)( |\$)"; }
# Prints the project files with a name, outside of dependencies and build results.
manifests() {
    find /autograder -maxdepth 5 \( -name node_modules -o -name target -o -name '*venv' -o -name .git \) -prune \
        -o -type f -name "$1" -print
}
# Runs a command in the folder of each such file.
beside() {
    name=$1
    shift
    manifests "$name" | while read -r file; do (cd "${file%/*}" && "$@" </dev/null 2>&1 | tail -n 8); done
}

fetch_python() {
    wheel() { python3 -m pip -q wheel -w $wheels "$@" </dev/null 2>&1 | tail -n 3; }
    # The log names every package that pip took from an index, also for a virtual environment or a build.
    sed -n 's/.* Successfully installed //p' /tmp/.lectern-pip.log 2>/dev/null | tr ' ' '\n' | sort -u >/tmp/installed
    while read -r package; do
        pattern=$(printf %s "${package%-*}" | sed 's/[-_.]/[-_.]/g')
        if grep -Eiq " Collecting $pattern([^a-z0-9_.-]|\$)" /tmp/.lectern-pip.log; then
            echo "${package%-*}==${package##*-}"
        fi
    done </tmp/installed >/tmp/downloaded
    if [ -s /tmp/downloaded ] && ! python3 -m pip -q wheel -w $wheels --no-deps -r /tmp/downloaded >/dev/null 2>&1; then
        while read -r package; do wheel --no-deps "$package"; done </tmp/downloaded
    fi
    for package; do wheel "$package"; done
    manifests '*requirements*.txt' | while read -r file; do
        # A local project may be the solution.
        grep -Ev '^[[:space:]]*(-e|--editable|-r|\.|/)|file:' "$file" >/tmp/requirements && wheel -r /tmp/requirements
    done
    if [ -n "$(manifests setup.py)$(manifests pyproject.toml)" ]; then wheel setuptools wheel; fi
}

fetch_npm() {
    [ -d node_modules ] || npm install --ignore-scripts --no-audit
    # A student may have no lock file. npm then needs each package's list of versions.
    copy=$(mktemp -d) && cp package.json "$copy" && cd "$copy" && npm install --ignore-scripts --no-audit
}

fetch_maven() {
    # Maven loads its test plugins only once the code compiles, so build the project with an empty test class instead.
    copy=$(mktemp -d) && cp -a . "$copy" && cd "$copy" || return
    find . -name '*.java' -delete
    rm -rf target
    mkdir -p src/main/java src/test/java
    echo 'public class Empty {}' >src/main/java/Empty.java
    echo 'public class EmptyTest { public void testNothing() {} }' >src/test/java/EmptyTest.java
    if [ -f mvnw ] && uses mvnw; then set -- sh mvnw; else set -- mvn; fi
    "$@" -B -q -fn -Dmaven.test.failure.ignore -DfailIfNoTests=false clean package
    # Goals such as exec:java have plugins of their own.
    printf '%s\n' "$commands" | grep mvn | tr ' ' '\n' | grep -E '^[a-z][^=/]*:[a-z]' | sort -u |
        while read -r goal; do timeout 300 "$@" -B -q "$goal" </dev/null >/dev/null 2>&1; done
}

fetch_gradle() {
    echo 'allprojects { task lecternFetch { doLast { project.configurations.findAll { it.canBeResolved }.each {
        try { it.resolve() } catch (ignored) {} } } } }' >/tmp/fetch.gradle
    if [ -f gradlew ] && uses gradlew; then set -- sh gradlew; else set -- gradle; fi
    "$@" -q --no-daemon -Dorg.gradle.configuration-cache=false -I /tmp/fetch.gradle lecternFetch
}

if uses 'pip[0-9.]*'; then fetch_python "$@"; fi
if uses 'npm|npx'; then beside package.json fetch_npm; fi
if uses 'mvnw?'; then beside pom.xml fetch_maven; fi
if uses 'gradlew?'; then beside 'build.gradle*' fetch_gradle; fi
if uses cargo; then beside Cargo.toml cargo fetch; fi

mkdir -p /root/.m2 /root/.gradle/init.d
# `mvn install` puts the solution into the repository.
find /root/.m2 -name maven-metadata-local.xml | while read -r file; do
    if grep -q '<version>' "$file" 2>/dev/null; then rm -rf "${file%/*}"; fi
done
# Offline, Maven refuses a file that came from a mirror with another name, and remembers failures.
find /root/.m2 \( -name _remote.repositories -o -name '*.lastUpdated' \) -delete
[ -s /root/.m2/settings.xml ] || echo '<settings></settings>' >/root/.m2/settings.xml
sed -i -e 's|<offline>[a-z]*</offline>||' -e 's|</settings>|<offline>true</offline>&|' /root/.m2/settings.xml
echo 'gradle.startParameter.offline = true' >/root/.gradle/init.d/offline.gradle
# npm finds cached packages by their registry's address. The address is kept without its password.
registry=${npm_config_registry:-$NPM_CONFIG_REGISTRY}
if [ -n "$registry" ]; then echo "registry=$registry" | sed 's|//[^/]*@|//|' >/root/.npmrc; else rm -f /root/.npmrc; fi

cargo=${CARGO_HOME:-/root/.cargo}
gradle=${GRADLE_USER_HOME:-/root/.gradle}
set --
for path in $wheels /root/.npmrc /root/.npm/_cacache /root/.m2/settings.xml /root/.m2/repository /root/.m2/wrapper \
    /root/.gradle/init.d/offline.gradle "$gradle/caches/modules-2" "$gradle/wrapper" "$gradle/jdks" \
    "$cargo/registry" "$cargo/git"; do
    if [ -e "$path" ]; then set -- "$@" "${path#/}"; fi
done
tar -C / -cf "$0" "$@"
