#!/bin/sh
# Installs the tools of the default image. It runs inside a new Debian 12 system (see default.rs).
#
# The tools are those that autograders expect from the machines of Gradescope, GitHub Actions and Autolab.
set -eu
unset SSL_CERT_FILE SSL_CERT_DIR CURL_CA_BUNDLE REQUESTS_CA_BUNDLE JAVA_HOME
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DEBIAN_FRONTEND=noninteractive

# Trust the host's own authorities, such as that of a proxy. Java only sees them if they are installed this way.
awk 'NR == FNR { known[$0]; next }
    /BEGIN CERTIFICATE/ { text = ""; is_new = 0 }
    { text = text $0 "\n"; if (!($0 in known)) is_new = 1 }
    /END CERTIFICATE/ && is_new { printf "%s", text > ("/usr/local/share/ca-certificates/host-" ++count ".crt") }' \
    /etc/ssl/certs/ca-certificates.crt /tmp/host-authorities
update-ca-certificates

apt-get install --yes --quiet --no-install-recommends \
    bc bsdextrautils bzip2 curl dos2unix expect file gawk git jq less locales netbase openssh-client patch procps \
    psmisc rsync sqlite3 time tree tzdata unzip wget xxd xz-utils zip zstd \
    build-essential autoconf automake bison catch2 check cmake flex gdb libcriterion-dev libcunit1-dev libgmock-dev \
    libgtest-dev libssl-dev ninja-build pkg-config valgrind zlib1g-dev \
    python-is-python3 python3-dev python3-pip python3-pytest python3-setuptools python3-venv python3-wheel \
    ant junit4 maven openjdk-17-jdk-headless \
    cargo-web rust-web-clippy rustfmt-web
localedef --inputfile=en_US --charmap=UTF-8 en_US.UTF-8
# Let pip install into the system, as it does on the vendors' machines.
rm /usr/lib/python3*/EXTERNALLY-MANAGED
ln -s "$(dirname "$(dirname "$(readlink -f /usr/bin/javac)")")" /usr/lib/jvm/default

# Debian's Java, Gradle, Go and Node.js are too old for many projects. If the host lent us micromamba, take conda-forge's.
if [ -f /tmp/micromamba ]; then
    chmod +x /tmp/micromamba
    from_conda() {
        /tmp/micromamba create --yes --quiet --always-copy --root-prefix /tmp/conda --channel "$CONDA_CHANNEL" \
            --override-channels --ssl-verify /etc/ssl/certs/ca-certificates.crt "$@"
    }
    from_conda --prefix /opt/gradle --no-deps gradle=8
    # Java 17 stays the default. JUnit tests take this one if they need it.
    from_conda --prefix /opt/java21 openjdk=21
    ln -s /opt/java21/lib/jvm /usr/lib/jvm/java-21
    from_conda --prefix /opt/go go-nocgo
    ln -s /opt/go/go /usr/local/go
    ln -s /usr/local/go/bin/go /usr/local/go/bin/gofmt /usr/local/bin
    from_conda --prefix /opt/node nodejs=22
    ln -s /opt/gradle/bin/gradle /opt/node/bin/node /opt/node/bin/npm /opt/node/bin/npx /usr/local/bin
    # Put the programs of `npm install --global` in PATH.
    echo prefix=/usr/local >/opt/node/etc/npmrc
else
    apt-get install --yes --quiet --no-install-recommends golang-go gradle nodejs npm
    echo "note: the image has Debian's old Java, Gradle, Go and Node.js. For newer ones, install micromamba and build it again." >&2
fi

find /tmp /root/.cache /root/.conda -mindepth 1 -delete 2>/dev/null || true
# Fail now if a tool doesn't start.
for tool in cargo cargo-clippy cmake g++ gradle java mvn node npm pip pytest; do "$tool" --version >/dev/null; done
go version >/dev/null
rm -rf /root/.gradle /root/.npm /tmp/hsperfdata_root
