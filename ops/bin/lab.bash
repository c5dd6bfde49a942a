# shellcheck shell=bash disable=SC2154  # the launcher sets what this reads
# The launcher's part for the processes that benchmarks start.

worker_flags() { # COMMAND
  case "$1" in
    bench-engine-worker | bench-step-worker | bench-volume-worker)
      # The benchmark sets the sizes by SILKKV_JAVA_OPTS: they follow from what it gives a system.
      flags+=(-XX:+ExitOnOutOfMemoryError "$touched")
      low_pause
      ;;
    bench-cluster-worker)
      # Its pauses would count as those of the system that it measures; large values need the room.
      flags+=(-Xms1g -Xmx1g "$touched" "$regions")
      low_pause
      ;;
    rheakv-node)
      # Twice the heap of our nodes: it keeps its log in memory until a snapshot is taken.
      flags+=(-Xms512m -Xmx512m -XX:MaxDirectMemorySize=640m "$touched")
      low_pause
      ;;
  esac
}

# Peers' libraries, which no other command may see. RheaKV's are older than ours and come first.
add_peer() { # ARGUMENT...
  local peers="$lib/../peers"
  case " $* " in
    " bench-engine-worker "* | " bench-step-worker "*) classpath="$classpath:$peers/rocksdb/*" ;;
    " bench-cluster-worker"*" --system=etcd "*) classpath="$classpath:$peers/etcd/*" ;;
    " rheakv-node "* | " bench-cluster-worker"*" --system=rheakv "*)
      classpath="$peers/rheakv/*:$classpath"
      # Its serialisers look into the JDK.
      flags+=(--add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED)
      ;;
  esac
}
