# Reads conf/jvm.options and conf/local.options. Sourced by bin/minidote.

# Adds the options whose conditions hold to `tuning`. Ends with 2 at a line that makes no sense.
# $1: the file, in UTF-8. $2: the conditions that hold, with spaces between them.
read_jvm_options() {
    local LC_ALL=C line word number=0 applies=1 versions matches further='[[:space:]]-(X[A-Za-z]|D[^[:space:]]+=)'
    [ -e "$1" ] || return 0
    if [ -d "$1" ] || [ ! -r "$1" ]; then
        say "minidote: $1 is no file that this user can read"
        exit 2
    elif IFS='' read -r -d '' line <"$1"; then # this succeeds at a zero byte
        say "minidote: $1 has zero bytes, as UTF-16 has; save the file as UTF-8"
        exit 2
    fi
    while IFS='' read -r line || [ -n "$line" ]; do
        number=$((number + 1))
        if [[ $line == *$'\r'*[![:space:]]* ]]; then
            say "minidote: $1:$number: a line ends with CR alone; save the file with LF or CRLF"
            exit 2
        fi
        line=${line#$'\xef\xbb\xbf'}
        line=${line#"${line%%[![:space:]]*}"}
        line=${line%%[[:space:]]#*}
        line=${line%"${line##*[![:space:]]}"}
        case $line in
            '' | '#'*) ;;
            -*)
                # A value may have spaces, and that of -XX:OnError is a whole command.
                if [[ $line != -XX:On*Error=* && $line =~ $further ]]; then
                    say "minidote: $1:$number: expected one option in a line"
                    exit 2
                fi
                [ "$applies" = 0 ] || tuning+=("$line")
                ;;
            '['*']')
                applies=1 versions=0 matches=0
                for word in ${line//[][,]/ }; do
                    case $word in
                        [1-9][0-9])
                            versions=1
                            [[ " $2 " != *" $word "* ]] || matches=1
                            ;;
                        node | tool | G1 | Linux | few-compilers | huge-pages) [[ " $2 " == *" $word "* ]] || applies=0 ;;
                        *)
                            say "minidote: $1:$number: '$word' is no condition; expected a version, node, tool, G1, Linux, few-compilers or huge-pages"
                            exit 2
                            ;;
                    esac
                done
                [ "$versions" = "$matches" ] || applies=0
                ;;
            *)
                say "minidote: $1:$number: expected an option, such as -Xss2m, or conditions in brackets, in UTF-8"
                exit 2
                ;;
        esac
    done <"$1"
}

# Sets `tuning` to the options of the release, followed by the operator's.
# $1: the release's file. $2: the operator's file. $3: the conditions that hold.
choose_jvm_options() {
    tuning=()
    read_jvm_options "$1" "$3"
    read_jvm_options "$2" "$3"
}
