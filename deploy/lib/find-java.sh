# Finds a Java 25. Sourced by bin/minidote of an installation, and by ./minidote of a checkout.

needs_hotspot="Minidote needs HotSpot's garbage collectors to limit its memory, and OpenJ9 has others"

say() {
    printf '%s\n' "$*" >&2
}

# Sets `found` to the Java home of the folder $1. Homebrew's folders and macOS's bundles have it further inside.
home_of() {
    for found in "$1" "$1"/libexec/openjdk.jdk/Contents/Home "$1"/libexec "$1"/Contents/Home; do
        [ ! -r "$found/release" ] || return 0
    done
    found=$1
}

# Sets `version` and `platform` to those of the Java in $1, and `found` to its home.
# The version is empty if it has no bin/$tool, or if it is an OpenJ9. `openj9` then has the version of that one.
version_of() {
    local name value system='' processor='' variant=''
    version='' openj9=''
    home_of "$1"
    [ -r "$found/release" ] && [ -x "$found/bin/$tool" ] || return 0
    while IFS='=' read -r name value || [ -n "$name" ]; do
        value=${value%$'\r'}
        value=${value#\"}
        value=${value%\"}
        case $name in
            JAVA_VERSION) version=$value ;;
            OS_NAME) system=-$value ;;
            OS_ARCH) processor=-$value ;;
            JVM_VARIANT) variant=$value ;;
        esac
    done <"$found/release"
    platform=$system$processor
    if [[ $variant == [Oo]pen[Jj]9 || -d $found/lib/j9vm ]]; then
        openj9=$version version=''
    fi
}

# Sets `java_home`, `version` and `platform` to MINIDOTE_JAVA_HOME, else to the first Java 25, else to the first newer one.
# Ends with 10 if there is none.
# $1: `java`, or `javac` if programs are to be compiled. $2: a runtime that comes with the installation.
find_java() {
    local tool=$1 candidate major path_java='' newer='' kind=Java
    [ "$tool" = java ] || kind=JDK
    if [ -n "${MINIDOTE_JAVA_HOME:-}" ]; then
        version_of "$MINIDOTE_JAVA_HOME"
        major=${version%%[!0-9]*}
        if [ "${major:-0}" -ge 25 ]; then
            java_home=$found
            return
        fi
        say "minidote: MINIDOTE_JAVA_HOME is ignored: $MINIDOTE_JAVA_HOME has no $kind 25 or newer${openj9:+ with HotSpot; $needs_hotspot}"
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
        "${HOME:-}"/.asdf/installs/java/* /home/linuxbrew/.linuxbrew/opt/openjdk*
        /Library/Java/JavaVirtualMachines/*/Contents/Home
        "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home
        /opt/homebrew/opt/openjdk* /usr/local/opt/openjdk* ${HOMEBREW_PREFIX:+"$HOMEBREW_PREFIX"/opt/openjdk*}
    )
    for candidate in "${candidates[@]}"; do
        [ -n "$candidate" ] || continue
        version_of "$candidate"
        major=${version%%[!0-9]*}
        if [ "${major:-0}" -eq 25 ]; then
            java_home=$found
            return
        elif [ "${major:-0}" -gt 25 ] && [ -z "$newer" ]; then
            newer=$found
        fi
    done
    if [ -n "$newer" ]; then
        java_home=$newer
        version_of "$newer"
        return
    fi

    say "minidote: there is no $kind 25 here. Looked at:"
    looked_at MINIDOTE_JAVA_HOME "${MINIDOTE_JAVA_HOME:-}"
    looked_at JAVA_HOME "${JAVA_HOME:-}"
    looked_at 'java on the PATH' "$path_java"
    for candidate in "${candidates[@]:3}"; do
        version_of "$candidate"
        [ -z "$version$openj9" ] || [ "$candidate" = "$path_java" ] || looked_at found "$candidate"
    done
    say "  and at /usr/lib/jvm, /usr/java, /opt, ~/.sdkman, ~/.jdks, /Library/Java and the like"
    say "Install a $kind 25, or set MINIDOTE_JAVA_HOME to the folder of one."
    exit 10
}

looked_at() {
    version_of "$2"
    if [ -n "$openj9" ]; then
        say "  $1: $2 (OpenJ9 $openj9: $needs_hotspot)"
    else
        say "  $1: ${2:-not set}${2:+ (${version:+$kind }${version:-no $kind})}"
    fi
}
