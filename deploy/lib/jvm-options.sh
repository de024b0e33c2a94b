# Reads conf/jvm.options and conf/local.options. Sourced by bin/minidote.

# Sets `lines` to those of the file $1, which may have any line ends, in UTF-8 or UTF-16.
read_lines() {
    local text line
    if [ -d "$1" ] || [ ! -r "$1" ]; then
        say "minidote: $1 is no file that this user can read"
        exit 2
    fi
    # This succeeds at a zero byte, which only UTF-16 has.
    if IFS='' read -r -d '' text <"$1"; then
        case $text in
            $'\xff\xfe'* | $'\xfe\xff'*) text=$(iconv -f UTF-16 -t UTF-8 "$1") ;;
            *) text=$(tr -d '\0' <"$1") ;;
        esac || {
            say "minidote: $1 cannot be read as UTF-16; save it in UTF-8"
            exit 2
        }
    fi
    # Bash 3.2, which macOS has, needs seconds to replace the line ends of a whole file.
    lines=()
    while IFS='' read -r line; do
        line=${line%$'\r'}
        while [[ $line == *$'\r'* ]]; do
            lines+=("${line%%$'\r'*}")
            line=${line#*$'\r'}
        done
        lines+=("$line")
    done < <(printf '%s\n' "$text")
}

# Sets `option` to $1. A size with a fraction, which the JVM refuses, becomes KiB: -Xmx1.5g.
round_size() {
    local bits fraction size='^(-Xm[nsx]|-Xss|-XX:MaxRAM=|-XX:[A-Za-z0-9]+Size=)([0-9]{0,9})[.]([0-9]+)([kKmMgGtT])$'
    option=$1
    [[ $1 == *.*[kKmMgGtT] && $1 =~ $size ]] || return 0
    case ${BASH_REMATCH[4]} in
        [kK]) bits=0 ;; [mM]) bits=10 ;; [gG]) bits=20 ;; *) bits=30 ;;
    esac
    fraction=${BASH_REMATCH[3]:0:9}
    option=${BASH_REMATCH[1]}$(((10#0${BASH_REMATCH[2]} << bits) + (10#$fraction << bits) / 10 ** ${#fraction}))k
}

# Adds the options of the line $1 to `tuning`. A value may have spaces, so only a further -X or -Dname= ends it.
# The command of -XX:OnError and -XX:OnOutOfMemoryError takes the rest of its line.
add_options() {
    local rest=$1 next='[[:space:]]+(-(X[A-Za-z]|D[^[:space:]]+=).*)' following
    while [[ $rest == *[[:space:]]-* && $rest != -XX:On*Error=* && $rest =~ $next ]]; do
        following=${BASH_REMATCH[1]}
        round_size "${rest%"${BASH_REMATCH[0]}"}"
        tuning+=("$option")
        rest=$following
    done
    round_size "$rest"
    tuning+=("$option")
}

# Sets `tuning` to the options whose conditions hold. Ends with 2 at a line that makes no sense.
# $1: the file. $2: the conditions that hold, with spaces between them.
read_jvm_options() {
    local LC_ALL=C lines line option word number=0 applies=1 versions matches
    tuning=()
    [ -e "$1" ] || return 0
    read_lines "$1"
    for line in "${lines[@]}"; do
        number=$((number + 1))
        line=${line#$'\xef\xbb\xbf'}
        line=${line#"${line%%[![:space:]]*}"}
        line=${line%%[[:space:]]#*}
        line=${line%"${line##*[![:space:]]}"}
        case $line in
            '' | '#'*) ;;
            -*)
                [ "$applies" = 0 ] || add_options "$line"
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
    done
}

# Sets `original` to the file in the folder $2 of which the file $1 is an edited copy, or to nothing.
# Up to 0.6 the Debian package had its tuning in the operator's file. All those versions begin with options of Netty.
find_original() {
    local every='25 node tool G1 Linux few-compilers huge-pages' own file option shared most=10
    original=
    read_jvm_options "$1" "$every"
    own=" ${tuning[*]:-} "
    [[ $own == *' -Dio.netty.'* ]] || return 0
    for file in "$2"/*.options; do
        read_jvm_options "$file" "$every"
        shared=0
        for option in ${tuning[@]+"${tuning[@]}"}; do
            [[ $own != *" $option "* ]] || shared=$((shared + 1))
        done
        if ((shared > most)); then
            most=$shared original=$file
        fi
    done
}

# Sets `name` to that of the option $1, without its value.
name_of() {
    name=${1#-XX:}
    name=${name#[+-]}
    name=${name%%=*}
}

# Sets `tuning` to the options of the release, followed by the operator's. Of an edited copy only the edits count:
# added and changed options apply, and removed ones stay off. Options that unlock others always stay.
# $1: the release's file. $2: the operator's file. $3: its original, if any. $4: the conditions that hold.
merge_jvm_options() {
    local own former option name removed=' ' added=() kept=()
    read_jvm_options "$2" "$4"
    own=(${tuning[@]+"${tuning[@]}"})
    read_jvm_options "$3" "$4"
    former=" ${tuning[*]:-} "
    for option in ${tuning[@]+"${tuning[@]}"}; do
        name_of "$option"
        [[ $name == Unlock* || " ${own[*]:-} " == *" $option "* ]] || removed+="$name "
    done
    for option in ${own[@]+"${own[@]}"}; do
        [[ $option != -XX:+Unlock* && $former == *" $option "* ]] || added+=("$option")
    done
    read_jvm_options "$1" "$4"
    for option in ${tuning[@]+"${tuning[@]}"}; do
        name_of "$option"
        [[ $removed == *" $name "* ]] || kept+=("$option")
    done
    tuning=(${kept[@]+"${kept[@]}"} ${added[@]+"${added[@]}"})
}
