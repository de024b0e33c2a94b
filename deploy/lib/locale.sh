# Chooses the locale of Java. Sourced by bin/minidote of an installation, and by ./minidote of a checkout.

# Java decodes paths, arguments and variables by the locale, and takes ASCII if none is set or a part of it is not
# installed. This chooses UTF-8 then. Another encoding stays, because existing paths are in it.
prefer_utf8() {
    local name
    [[ $OSTYPE != darwin* ]] || return 0 # always UTF-8
    case $(locale charmap 2>&1) in
        ANSI_X3.4-1968 | *ASCII | *' '*) ;;
        *) return 0 ;;
    esac
    for name in C.UTF-8 en_US.UTF-8; do
        # With musl there may be no `locale`, but there is always the first of these.
        if ! command -v locale >/dev/null || [ "$(env LC_ALL=$name locale charmap 2>&1)" = UTF-8 ]; then
            export LC_ALL=$name
            return 0
        fi
    done
}
