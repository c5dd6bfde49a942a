# shellcheck shell=bash disable=SC2154,SC2034  # the launcher sets what this reads, and reads what it sets
# The launcher's part that chooses JVM flags, by JDK, machine and command.

# --- The machine ---

# Directories of this process's cgroups for controller $1, v1 and v2, and of their parents: each may
# set a limit. In a container, the mount shows only the hierarchy below some group.
cgroups() {
  local groups mounts top mount details wanted controllers group
  groups="$(cat /proc/self/cgroup 2>/dev/null)" && mounts="$(cat /proc/self/mountinfo)" || return 0
  echo "$mounts" | while read -r _ _ _ top mount details; do
    case "$details," in
      *" - cgroup2 "*) wanted="" ;;
      *" - cgroup "*",$1,"*) wanted="$1" ;;
      *) continue ;;
    esac
    echo "$groups" | while IFS=: read -r _ controllers group; do
      [[ ",$controllers," == *",$wanted,"* ]] || continue
      group="${group#"${top%/}"}"
      while [[ "$group" == /?* ]]; do
        echo "$mount$group"
        group="${group%/*}"
      done
      echo "$mount"
    done
  done
}

# MiB of RAM. Nothing when it is not known.
installed_memory() {
  local bytes pattern='MemTotal: *([0-9]+)'
  if [[ "$(cat /proc/meminfo 2>/dev/null || true)" =~ $pattern ]]; then
    echo $((BASH_REMATCH[1] >> 10))
  elif bytes="$(PATH="$PATH:/usr/sbin" sysctl -n hw.memsize 2>/dev/null)"; then
    echo $((bytes >> 20))
  fi
}

# MiB of RAM, or the lowest cgroup limit. Nothing when neither is known.
machine_memory() {
  local group bytes least
  least="$(installed_memory)"
  while IFS= read -r group; do
    while read -r bytes; do
      # "No limit" is "max" in v2, and a number of 19 digits in v1.
      if [[ "$bytes" =~ ^[0-9]{1,15}$ ]] && [[ -z "$least" || $((bytes >> 20)) -lt "$least" ]]; then
        least=$((bytes >> 20))
      fi
    done < <(cat "$group/memory.max" "$group/memory.high" "$group/memory.limit_in_bytes" 2>/dev/null)
  done < <(cgroups memory)
  echo "$least"
}

# The declared CPUs. Else those that the affinity allows, or the lowest cgroup quota, rounded up.
machine_cpus() {
  local given group quota least pattern='^([0-9]+)[[:space:]]([0-9]+)$'
  ! user_gives -XX:ActiveProcessorCount= || [[ ! "$given" =~ ^[1-9][0-9]{0,3}$ ]] || { echo "$given"; return; }
  [[ -z "${SILKKV_CPUS:-}" ]] || { echo "$SILKKV_CPUS"; return; }
  least="$(OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)"
  while IFS= read -r group; do
    if [[ "$(cat "$group/cpu.max" "$group/cpu.cfs_quota_us" "$group/cpu.cfs_period_us" 2>/dev/null || true)" =~ $pattern ]]; then
      quota=$(((BASH_REMATCH[1] + BASH_REMATCH[2] - 1) / BASH_REMATCH[2]))
      ((quota >= least)) || least=$quota
    fi
  done < <(cgroups cpu)
  echo "$least"
}

# --- Heap and collector ---

# The heap of a process whose pauses count is touched when it starts: the first use of a page costs
# microseconds, and a collection that copies into fresh memory would pay for thousands of them while
# everything stands still (pauses of 7 ms instead of 13).
readonly touched=-XX:+AlwaysPreTouch

# What takes over half a region does not come and go with the young generation: it fills the heap until
# a marking ends, and collections run out of room. With 4 MiB that is left to values of about 2 MiB.
readonly regions=-XX:G1HeapRegionSize=4m

# A collection that finds no room for copies ends in a full one, of 0.2 to 0.7 s. So the young
# generation of a small heap leaves room, and marking begins at a fixed threshold. That lies above what
# a calm node keeps, a quarter in cached blocks and a sixth in the rest, or it would mark without end.
readonly crowded=(-XX:G1NewSizePercent=20 -XX:G1MaxNewSizePercent=35 -XX:G1ReservePercent=15
  -XX:-G1UseAdaptiveIHOP)

# On few CPUs, the optimizing compiler takes a third of their time for minutes after a start, mostly
# for what it inlines.
readonly thrifty_jit=(-XX:FreqInlineSize=70 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=800)

# Much code runs once per log entry. By default it would wait minutes for the optimizing compiler.
readonly early_jit=(-XX:Tier4InvocationThreshold=1500 -XX:Tier4MinInvocationThreshold=300
  -XX:Tier4CompileThreshold=4000)

# Each copy of Netty would take a stack trace for one buffer in 128.
readonly netty=(-Dio.netty.leakDetection.level=disabled
  -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled)

# What pays only in a process that lives for longer than one call: compiling early, classes made for
# reflection, Netty's events for the flight recorder, and its library for epoll, which no client uses.
readonly brief=(-XX:CompileThresholdScaling=5 -Djdk.reflect.useNativeAccessorOnly=true
  -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false -Dio.grpc.netty.shaded.io.netty.transport.noNative=true)

# A container that starts again has another address under the same name; by default a JVM believes the
# old one for half a minute.
readonly networked=(-Dnetworkaddress.cache.ttl=5 -Dsun.net.inetaddr.ttl=5 -Dsun.net.inetaddr.negative.ttl=1
  "${netty[@]}")

# A write runs much code once, on threads that have just woken, so it misses the TLB often. Only for a
# touched heap: a later page fault might wait for the kernel to compact memory. The JVM would warn of
# a kernel that has none.
use_huge_pages() {
  case "$(cat /sys/kernel/mm/transparent_hugepage/enabled 2>/dev/null || true)" in
    *"[always]"* | *"[madvise]"*) flags+=(-XX:+UseTransparentHugePages) ;;
  esac
}

# Sets of_up to the node's directory, if the arguments name a node of 'silkkv up'. Such a node shares
# its machine, whoever starts it.
find_node_of_up() {
  local value directory cluster first
  find_option --config "$@"
  directory="$(dirname -- "$value")"
  cluster="$directory/../cluster.yaml"
  if [[ -n "$value" && -f "$cluster" && -r "$cluster" ]] && read -r first <"$cluster" && [[ "$first" == *"written by 'silkkv up'"* ]]; then
    of_up="$directory"
  fi
}

# MiB that a JVM takes beside its heap and its off-heap limit: code, classes and threads.
readonly rest=192

# Sets memory to the MiB that the operator has declared.
read_declared_memory() {
  [[ "$SILKKV_MEMORY_MIB" =~ ^[0-9]{1,8}$ ]] || fail "SILKKV_MEMORY_MIB=$SILKKV_MEMORY_MIB is not a number of MiB, e.g. 1024"
  memory=$((10#$SILKKV_MEMORY_MIB))
}

require_memory() { # WHO LEAST-MIB
  ((memory >= $2)) || fail "$1 needs $2 MiB of memory, but only $memory MiB are allowed. Raise SILKKV_MEMORY_MIB or the limit of its container."
}

# Sets heap and direct, the off-heap limit, in MiB. The node derives cache, memtables and readers from
# them (Sizing.java). What it leaves is for the collector's tables and the page cache of Raft logs.
node_memory() {
  heap=256 direct=704
  local own_heap memory small=$((heap + direct + rest))
  if [[ -n "${SILKKV_MEMORY_MIB:-}" ]]; then
    read_declared_memory
  else
    memory="$(machine_memory)"
    [[ -n "$memory" && (-z "$child$of_up" || "$memory" -lt "$small") ]] || memory=$small
  fi
  require_memory "a node" 512
  if ((memory < small)); then
    heap=$(((memory - rest) * 2 / 7))
    heap=$((heap < 128 ? 128 : heap > 256 ? 256 : heap))
    direct=$((memory - rest - heap))
  else
    heap=$((heap + (memory - small) / 2))
    direct=$((direct + (memory - small) / 6))
  fi
  own_heap=$heap
  fit_heap_to_user "$memory"
  # A larger heap takes its room from the off-heap limit, unless the memory is only a share of the machine.
  if ((heap > own_heap && heap + direct + rest > memory)) && [[ -z "$child$of_up" || -n "${SILKKV_MEMORY_MIB:-}" ]]; then
    direct=$((memory - rest - heap < 192 ? 192 : memory - rest - heap))
  fi
}

# Whether memory is set aside for this node: by the operator, or by the limit of a container whose
# main process it is.
has_memory_of_its_own() {
  local available
  available="$(machine_memory)"
  if [[ -n "${SILKKV_MEMORY_MIB:-}" ]]; then
    ((10#$SILKKV_MEMORY_MIB <= ${available:-0}))
  else
    [[ $$ == 1 && "$available" != "$(installed_memory)" ]]
  fi
}

# The heap is fixed and touched, so that no call waits for it to grow. The exception is a large heap
# that was derived from the machine: several nodes that are tried out there must fit. Such a heap
# grows with the data and not with garbage, and never shrinks.
node_flags() {
  local heap direct cpus fixed=""
  node_memory
  cpus="$(machine_cpus)"
  flags+=("-Xmx${heap}m" "-XX:MaxDirectMemorySize=${direct}m" -XX:+ExitOnOutOfMemoryError "$regions")
  # The JVM must count as many CPUs as these flags were chosen for.
  flags+=("-XX:ActiveProcessorCount=$cpus" "${early_jit[@]}")
  # The largest value then takes 3 MiB instead of 4.
  ((heap >= 256)) || flags+=(-XX:G1HeapRegionSize=1m)
  ((cpus >= 4)) || flags+=("${thrifty_jit[@]}")
  if ((heap <= 1024)) || { ! user_gives "$HEAP_LIMIT" && has_memory_of_its_own; }; then
    fixed=yes
    flags+=("-Xms${heap}m" "$touched")
  else
    flags+=(-Xms256m)
  fi
  if ((heap <= 1024)); then
    ((heap < 256)) || use_huge_pages
    local marking=InitiatingHeapOccupancyPercent
    ((java_major < 27)) || marking=G1IHOP
    # The smallest heaps have no room to mark that late.
    use_g1 "${crowded[@]}" "-XX:$marking=$((heap < 256 ? 25 : 45))"
  elif ((heap >= 4096)) && suits_zgc "$cpus"; then
    use_collector ZGC -XX:ZCollectionIntervalMinor=1 -XX:ZCollectionIntervalMajor=60 -XX:-ZUncommit
  else
    [[ -z "$fixed" ]] || use_huge_pages
    use_g1 -XX:NewSize=64m "-XX:MaxNewSize=$((cpus * 128 < heap / 4 ? cpus * 128 : heap / 4))m" \
      -XX:GCTimeRatio=4 -XX:G1ReservePercent=15 -XX:MaxHeapFreeRatio=100
  fi
  use_node_archive "$heap"
}

# Shares the memory among the heap, the off-heap limit and the Lua processes, each at its largest: when a
# container exceeds its limit, Kubernetes kills all its processes. A quarter of the heap's size is for
# requests and replies (RespServerBuilder.java), so twice that is the least off-heap.
gateway_memory() {
  local lua_each=320 most_lua=4 least_jvm=192 most=512 # lua_each is the limit in LuaProcess.java
  local memory spare heap direct lua mib
  # Under 'silkkv up', the variable is for the nodes.
  if [[ -n "${SILKKV_MEMORY_MIB:-}" && -z "$child" ]]; then read_declared_memory; else memory="$(machine_memory)"; fi
  : "${memory:=$((rest + 2 * most + most_lua * lua_each))}"
  require_memory "a gateway" $((rest + least_jvm))
  spare=$((memory - rest))
  heap=$(((spare < least_jvm + lua_each ? spare : spare - lua_each) * 2 / 3))
  heap=$((heap < most ? heap : most))
  fit_heap_to_user "$memory"
  direct=$((heap < 2 * most ? heap / 2 : most))
  ! user_size -XX:MaxDirectMemorySize= || direct=$mib
  lua=$(((spare - heap - direct) / lua_each))
  lua=$((lua < 0 ? 0 : lua < most_lua ? lua : most_lua))
  spare=$((spare - heap - lua * lua_each))
  direct=$((spare < direct ? direct : spare < most ? spare : most))
  flags+=("-Xmx${heap}m" -Xms128m "-XX:MaxDirectMemorySize=${direct}m" "-Dsilkkv.lua-processes=$lua")
}

# ZGC keeps pauses below a millisecond, but works beside the program: it needs CPUs to spare (on two,
# it costs a quarter of the write rate and its tail is no shorter).
suits_zgc() { # CPUS
  (($1 >= 4)) && user_allows ZGC
}

# What survives once is mostly there to stay, and would be copied fifteen times before it counts as
# old. Classes stay until a full collection: with a search for dead ones, the last pause of a marking
# took 10 to 50 ms on two CPUs.
use_g1() {
  use_collector G1GC -XX:+UnlockExperimentalVMOptions -XX:MaxTenuringThreshold=1 \
    -XX:-ClassUnloadingWithConcurrentMark "$@"
}

# The JVM refuses two collectors, so the user's choice replaces ours. Loading classes must not ask for
# a full collection (0.2 s in a node, ten seconds after its start).
use_collector() { # NAME TUNING...
  flags+=(-XX:MetaspaceSize=192m)
  ! user_allows "$1" || flags+=("-XX:+Use$1" "${@:2}")
}

use_heap() { # MIB
  local heap="$1"
  fit_heap_to_user 0
  flags+=("-Xmx${heap}m")
}

# For heaps with little that lives long. A pause of G1 costs what survives, so fewer are better.
low_pause() {
  if suits_zgc "$(machine_cpus)"; then
    use_collector ZGC
  else
    use_g1 -XX:G1NewSizePercent=40
  fi
}

# --- By command ---

# Sets flags, and sharing to those for a class archive.
jvm_flags() { # COMMAND ARGUMENT...
  sharing=()
  flags=(-Dfile.encoding=UTF-8 "-Dsilkkv.launcher=$self" "-Dsilkkv.lib=$lib" -Djava.awt.headless=true)
  flags+=("-Dsilkkv.build=$build_id" ${SILKKV_CPUS:+"-XX:ActiveProcessorCount=$SILKKV_CPUS"})
  [[ "$1" != archive ]] || name_archives_to_make
  # The JVM's own messages would go to standard output, among the data. That of a server has no data,
  # and takes its thread dumps.
  log_before_user -Xlog:disable -Xlog:all=warning:stderr
  [[ "$1" == node || "$1" == resp ]] || flags+=(-XX:+DisplayVMOutputToStderr)
  # Only its stack shows that an exception came from a pool's task and is not fatal (UncaughtErrors.java).
  flags+=(-XX:-OmitStackTraceInFastThrow)
  [[ ! -t 0 ]] || flags+=(-Dsilkkv.terminal.in=true)
  [[ ! -t 1 ]] || flags+=(-Dsilkkv.terminal.out=true)
  [[ ! -t 2 ]] || flags+=(-Dsilkkv.terminal=true)
  if [[ "$1" != node ]]; then
    flags+=(-Dlogback.configurationFile=silkkv-command-logback.xml)
  fi
  flags+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
  # With compact headers, the optimizing compiler of these JDKs can zero the start of an array's copy
  # (JDK-8380060), which no checksum would notice. A vendor's build may have them on by default.
  if ((java_major < 27)); then
    flags+=(-XX:-UseCompactObjectHeaders)
    ! user_gives '-XX:[+]UseCompactObjectHeaders' || overrule_user -XX:-UseCompactObjectHeaders
  fi
  if ((java_major >= 26)); then
    flags+=(--enable-final-field-mutation=ALL-UNNAMED)
  fi
  case "$1" in
    node)
      node_flags
      flags+=("${networked[@]}")
      # 'silkkv up' writes it for the nodes that it starts itself.
      [[ -z "$of_up" || -n "$child" ]] || flags+=("-Dsilkkv.pid-file=$of_up/node.pid")
      # An AOT cache would hold machine code for the CPU that made it, and the JVM does not check that.
      # With the JIT profiles of its trial, a node would stay about a tenth slower for good.
      flags+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining -XX:-AOTReplayTraining)
      ;;
    resp)
      gateway_memory
      flags+=(-XX:+ExitOnOutOfMemoryError "$regions" "${early_jit[@]}")
      (($(machine_cpus) >= 4)) || flags+=("${thrifty_jit[@]}")
      flags+=("${networked[@]}")
      low_pause
      ;;
    load | digest | backup | restore | recover | demo | chaos)
      use_heap 512
      flags+=("$regions" "${networked[@]}")
      (($(machine_cpus) >= 4)) || flags+=("${thrifty_jit[@]}")
      low_pause
      ;;
    bench-worker) worker_settings "${2:-}" ;;
    up)
      use_heap 64
      flags+=(-XX:TieredStopAtLevel=1)
      use_collector SerialGC
      use_client_archive up
      ;;
    *)
      use_heap 256
      flags+=(-XX:TieredStopAtLevel=1)
      use_collector SerialGC
      [[ "$1" != kv ]] || flags+=("${brief[@]}" "${netty[@]}")
      [[ -n "$lab" ]] || use_client_archive "$@"
      ;;
  esac
}
