# Reads conf/jvm.options. Sourced by bin/minidote.

# Sets `tuning` to the options whose conditions hold. Ends with 2 at a line that makes no sense.
# $1: the file. $2: the conditions that hold, with spaces between them.
read_jvm_options() {
    local line word number=0 applies=1 versions matches
    tuning=()
    [ -e "$1" ] || return 0
    while read -r line || [ -n "$line" ]; do
        number=$((number + 1))
        line=${line#$'\xef\xbb\xbf'}
        line=${line%%[[:space:]]#*}
        line=${line%"${line##*[![:space:]]}"}
        case $line in
            '' | '#'*) ;;
            -*) [ "$applies" = 0 ] || tuning+=("$line") ;;
            '['*']')
                applies=1 versions=0 matches=0
                for word in ${line//[][,]/ }; do
                    case $word in
                        [1-9][0-9])
                            versions=1
                            [[ " $2 " != *" $word "* ]] || matches=1
                            ;;
                        node | tool | G1 | Linux | huge-pages) [[ " $2 " == *" $word "* ]] || applies=0 ;;
                        *)
                            say "minidote: $1:$number: '$word' is no condition; expected a version, node, tool, G1, Linux or huge-pages"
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
