# Finds a Java 25. Sourced by bin/minidote of an installation, and by ./minidote of a checkout.

say() {
    printf '%s\n' "$*" >&2
}

# Sets `version` to that of the Java in $1, or to nothing if $1 has no bin/$tool.
version_of() {
    local name value
    version=
    [ -r "$1/release" ] && [ -x "$1/bin/$tool" ] || return 0
    while IFS='=' read -r name value; do
        if [ "$name" = JAVA_VERSION ]; then
            value=${value%$'\r'}
            value=${value#\"}
            version=${value%\"}
        fi
    done <"$1/release"
}

# Sets `java_home` and `version` to MINIDOTE_JAVA_HOME, else to the first Java 25, else to the first newer one.
# Ends with 10 if there is none.
# $1: `java`, or `javac` if programs are to be compiled. $2: a runtime that comes with the installation.
find_java() {
    local tool=$1 candidate major path_java='' newer='' newer_version='' kind=Java
    [ "$tool" = java ] || kind=JDK
    if [ -n "${MINIDOTE_JAVA_HOME:-}" ]; then
        version_of "$MINIDOTE_JAVA_HOME"
        major=${version%%[!0-9]*}
        if [ "${major:-0}" -ge 25 ]; then
            java_home=$MINIDOTE_JAVA_HOME
            return
        fi
        say "minidote: MINIDOTE_JAVA_HOME is ignored: $MINIDOTE_JAVA_HOME has no $kind 25 or newer"
    fi
    local candidates=("${MINIDOTE_JAVA_HOME:-}" "${2:-}" "${JAVA_HOME:-}")
    if path_java=$(command -v java); then
        path_java=$(readlink -f "$path_java")
        path_java=${path_java%/bin/java}
        candidates+=("$path_java")
    fi
    candidates+=(
        /usr/lib/jvm/* /usr/java/* /usr/local/java/* /opt/* /opt/java/* /opt/jdk/*
        "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* "${HOME:-}"/.local/share/mise/installs/java/*
        "${HOME:-}"/.asdf/installs/java/* /home/linuxbrew/.linuxbrew/opt/openjdk*/libexec
        /Library/Java/JavaVirtualMachines/*/Contents/Home
        "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home
        /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home
    )
    for candidate in "${candidates[@]}"; do
        [ -n "$candidate" ] || continue
        version_of "$candidate"
        major=${version%%[!0-9]*}
        if [ "${major:-0}" -eq 25 ]; then
            java_home=$candidate
            return
        elif [ "${major:-0}" -gt 25 ] && [ -z "$newer" ]; then
            newer=$candidate
            newer_version=$version
        fi
    done
    if [ -n "$newer" ]; then
        java_home=$newer
        version=$newer_version
        return
    fi

    say "minidote: there is no $kind 25 here. Looked at:"
    looked_at MINIDOTE_JAVA_HOME "${MINIDOTE_JAVA_HOME:-}"
    looked_at JAVA_HOME "${JAVA_HOME:-}"
    looked_at 'java on the PATH' "$path_java"
    for candidate in "${candidates[@]:3}"; do
        version_of "$candidate"
        [ -z "$version" ] || [ "$candidate" = "$path_java" ] || looked_at found "$candidate"
    done
    say "  and at /usr/lib/jvm, /usr/java, /opt, ~/.sdkman, ~/.jdks, /Library/Java and the like"
    say "Install a $kind 25, or set MINIDOTE_JAVA_HOME to the folder of one."
    exit 10
}

looked_at() {
    version_of "$2"
    say "  $1: ${2:-not set}${2:+ (${version:+$kind }${version:-no $kind})}"
}
