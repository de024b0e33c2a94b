# Finds the processors and the memory that this process may use, and sizes the heap by them. Sourced by bin/minidote.

# Sets `processors`, and `memory` to bytes, or to 0 if they are unknown.
# Sets `hard_limit` to the memory that the JVM sees: it ignores memory.high.
# $1: the processors that the process may run on. $2: the folder with proc and sys, for tests.
measure_machine() {
    local root=${2:-} controllers group kibibytes
    processors=$1
    if { read -r _ kibibytes _ <"$root/proc/meminfo"; } 2>/dev/null; then
        memory=$((kibibytes << 10))
    else
        memory=$(sysctl -n hw.memsize 2>/dev/null) || memory=0
    fi
    hard_limit=$memory
    if [ -r "$root/proc/self/cgroup" ]; then
        while IFS=: read -r _ controllers group; do
            case ,$controllers, in
                ,, | *,cpu,* | *,memory,*) ;;
                *) continue ;;
            esac
            # The limits of enclosing groups hold, too. A container often sees its own group as the outermost.
            while [[ $group == /?* ]]; do
                apply_control_group "$root/sys/fs/cgroup/$controllers$group"
                group=${group%/*}
            done
            apply_control_group "$root/sys/fs/cgroup/$controllers"
        done <"$root/proc/self/cgroup"
    fi
}

# Lowers both to the limits of the control group in the folder $1, of version 2 or 1.
apply_control_group() {
    local quota='' period='' bytes='' high='' most number='^[1-9][0-9]{0,17}$'
    {
        read -r quota period <"$1/cpu.max" || { read -r quota <"$1/cpu.cfs_quota_us" && read -r period <"$1/cpu.cfs_period_us"; }
        read -r bytes <"$1/memory.max" || read -r bytes <"$1/memory.limit_in_bytes"
        read -r high <"$1/memory.high"
    } 2>/dev/null
    if [[ $quota =~ $number && $period =~ $number ]]; then
        most=$(((quota + period - 1) / period))
        processors=$((most < processors ? most : processors))
    fi
    if [[ $bytes =~ $number ]]; then
        memory=$((memory == 0 || bytes < memory ? bytes : memory))
        hard_limit=$((hard_limit == 0 || bytes < hard_limit ? bytes : hard_limit))
    fi
    # Above memory.high the kernel throttles the process.
    if [[ $high =~ $number ]]; then
        memory=$((memory == 0 || high < memory ? high : memory))
    fi
}

# Whether the system gives huge pages on request, and they are small enough for a heap that shrinks.
# With pages of 64 KiB, as on some ARM servers, a huge page has 512 MiB.
# $1: the folder with sys, for tests.
has_huge_pages() {
    local folder=${1:-}/sys/kernel/mm/transparent_hugepage modes bytes
    { read -r modes <"$folder/enabled" && read -r bytes <"$folder/hpage_pmd_size"; } 2>/dev/null &&
        [[ $modes == *'[madvise]'* ]] && ((bytes <= 2 << 20))
}

# Sets `heap_option` to the option for a heap of $1 percent of `memory`.
limit_heap() {
    heap_option=-XX:MaxRAMPercentage=$1
    if ((memory < hard_limit)); then
        local share=$(($1 * 10000 * (memory >> 10) / (hard_limit >> 10)))
        printf -v heap_option -- '-XX:MaxRAMPercentage=%d.%04d' $((share / 10000)) $((share % 10000))
    fi
}

# Gives the heap a minimum that equals its maximum: the operator's size, or else half of `memory`.
# $1: the operator's options, with a space before each.
fix_heap() {
    local maximum='.* (-Xmx|-XX:MaxHeapSize=)([0-9]+[kKmMgGtT]?)'
    if [[ $1 == *' -Xms'* || $1 =~ (Min|Initial)HeapSize=|RAMPercentage= ]]; then
        : # the operator has chosen a minimum, or a share whose size only the JVM knows
    elif [[ $1 =~ $maximum ]]; then
        java_options+=("-Xms${BASH_REMATCH[2]}")
    elif ((memory > 0)); then
        java_options+=("-Xms$((memory >> 21))m" "-Xmx$((memory >> 21))m")
    fi
}

# Sets `young` to MiB: 64 for each processor, at most an eighth of the memory, and at least 128.
# Sets `heap_percent` to the share of the memory that a node's heap may take if all data lies in it.
# Sets `tool_percent` to the share for other commands.
size_heap() {
    local mebibytes=$((memory >> 20))
    local compressed=3020800 # 29.5 GiB, in hundredths of a MiB
    young=$((processors * 64))
    heap_percent=50
    tool_percent=50
    if [ "$mebibytes" -gt 0 ]; then
        young=$((mebibytes / 8 < young ? mebibytes / 8 : young))
        heap_percent=$((80 - 14000 / mebibytes))
        # If a percentage gives more, the JVM doubles the size of references. The heap stays below that if the data still fits.
        if ((mebibytes * heap_percent > compressed && mebibytes * 71 <= compressed)); then
            heap_percent=$((compressed / mebibytes))
        fi
        heap_percent=$((heap_percent < 50 ? 50 : heap_percent))
        # A start cache serves only JVMs with its size of references.
        if ((mebibytes * tool_percent > compressed)); then
            tool_percent=$((mebibytes > compressed ? 1 : compressed / mebibytes))
        fi
    fi
    young=$((young < 128 ? 128 : young))
}
