# Limits the young generation by the processors and the memory that this process may use. Sourced by bin/minidote.

# Sets `young` to MiB: 64 for each processor, at most an eighth of a container's memory, and at least 128.
# $1: the processors that the process may run on. $2: the folder with proc and sys, for tests.
size_young_generation() {
    local root=${2:-} controllers group
    young=$(($1 * 64))
    if [ -r "$root/proc/self/cgroup" ]; then
        while IFS=: read -r _ controllers group; do
            case ,$controllers, in
                ,, | *,cpu,* | *,memory,*) ;;
                *) continue ;;
            esac
            # The limits of enclosing groups hold, too. A container often sees its own group as the outermost.
            while [[ $group == /?* ]]; do
                limit_young_generation "$root/sys/fs/cgroup/$controllers$group"
                group=${group%/*}
            done
            limit_young_generation "$root/sys/fs/cgroup/$controllers"
        done <"$root/proc/self/cgroup"
    fi
    young=$((young < 128 ? 128 : young))
}

# Lowers `young` to the limits of the control group in the folder $1, of version 2 or 1.
limit_young_generation() {
    local quota='' period='' bytes='' most number='^[1-9][0-9]{0,17}$'
    {
        read -r quota period <"$1/cpu.max" || { read -r quota <"$1/cpu.cfs_quota_us" && read -r period <"$1/cpu.cfs_period_us"; }
        read -r bytes <"$1/memory.max" || read -r bytes <"$1/memory.limit_in_bytes"
    } 2>/dev/null
    if [[ $quota =~ $number && $period =~ $number ]]; then
        most=$((64 * ((quota + period - 1) / period)))
        young=$((most < young ? most : young))
    fi
    if [[ $bytes =~ $number ]]; then
        most=$((bytes / 8 >> 20))
        young=$((most < young ? most : young))
    fi
}
