# shellcheck shell=bash disable=SC2154  # the launcher sets what this reads
# The launcher's part for chaos, and for the processes that benchmarks start: silkkv bench-worker ROLE.

# Adds Testcontainers. Unless the user says otherwise, it pulls no images of its own.
container_settings() {
  [[ -d "$dist/containers" ]] || fail "'chaos --containers' needs a source checkout; run it from one."
  classpath="$classpath:$dist/containers/*"
  export TESTCONTAINERS_RYUK_DISABLED="${TESTCONTAINERS_RYUK_DISABLED:-true}"
  export TESTCONTAINERS_CHECKS_DISABLE="${TESTCONTAINERS_CHECKS_DISABLE:-true}"
}

# Sets JVM flags, and adds libraries that no other command may see.
worker_settings() { # ROLE
  local peers="$lib/../peers" jar
  flags+=(-XX:+ExitOnOutOfMemoryError "$touched")
  low_pause
  case "$1" in
    # The benchmark sets the sizes by SILKKV_JAVA_OPTS: they follow from what it gives an engine.
    engine) ;;
    # Twice the heap of our nodes: it keeps its log in memory until a snapshot is taken.
    rheakv-node) use_heap 512 && flags+=(-Xms512m -XX:MaxDirectMemorySize=640m) ;;
    # A client's pauses would count as those of its servers; large values need the room.
    *) use_heap 1024 && flags+=(-Xms1024m "$regions") ;;
  esac
  case "$1" in
    engine) classpath="$classpath:$peers/rocksdb/*" ;;
    etcd) classpath="$classpath:$peers/etcd/*" ;;
    rheakv*)
      # Its libraries are older than ours, and its serialisers look into the JDK.
      classpath="$peers/rheakv/*:$classpath"
      flags+=(--add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED)
      ;;
    silkkv)
      # Another build brings its own client.
      [[ -n "${_SILKKV_CLIENT_LIB:-}" ]] || return 0
      for jar in "$_SILKKV_CLIENT_LIB"/silkkv-{client,router}-*.jar; do
        classpath="$jar:$classpath"
      done
      ;;
  esac
}
