# shellcheck shell=bash disable=SC2154,SC2034  # the launcher sets what this reads, and reads what it sets
# The launcher's part for class archives: names them, and gives them to the JVM.
# ClassArchiveCommand.java makes them.

# Prints where the archives of a read-only installation are; nothing if the user has no cache.
cache_of() { # PATH
  [[ ! -O "${XDG_CACHE_HOME:-${HOME:-}}" ]] || echo "${XDG_CACHE_HOME:-$HOME/.cache}/silkkv${1//[^A-Za-z0-9._\/-]/_}"
}

# Prints the directory for new archives.
archive_home() {
  if [[ -w "$dist" ]]; then echo "$dist"; else cache_of "$dist"; fi
}

# Loading and verifying some 8,000 classes is a third to a half of a node's start, and most of the wait
# at its first planned event. An archive of them, loaded and linked, spares that. Large nodes, whose
# pointers are not compressed, have their own, and so have short commands.
#
# A name changes with all that the JVM checks, so a new JDK or a move leads to a new archive. It also has
# the build id, because Java 25 before 25.0.4 does not compare an archive with the jars (JDK-8377932).
name_archives() { # DIRECTORY
  if [[ -z "${archive_key:-}" ]]; then
    local files=("$java_home/bin/java" "$lib"/*.jar)
    archive_key="$({ stat -Lc '%n %s %Y' "${files[@]}" || stat -Lf '%N %z %m' "${files[@]}" || true; } 2>/dev/null | cksum)"
    archive_key="$java_major-$build_id.${archive_key%% *}"
  fi
  archive="$1/classes-$archive_key.archive"
  large_archive="$1/classes-$archive_key-large.archive"
  client_archive="$1/client-$archive_key.archive"
}

# Fails if nodes have no archive yet.
find_node_archives() {
  name_archives "$dist"
  [[ -r "$archive" || -r "$large_archive" || -w "$dist" ]] || name_archives "$(cache_of "$dist")"
  [[ -r "$archive" ]]
}

# The JVM refuses an archive beside most of these, as when it is to write one.
readonly SHARING='-Xshare|-XX:[-+]?([A-Za-z]*(SharedSpaces|SharedArchive|ClassList|ArchiveClasses|DynamicDump)|AOT)'
readonly QUIET_SHARING='-Xlog:cds*=off,aot*=off:stderr'

# The JVM checks the sums, because a damaged archive would crash it.
use_node_archive() { # HEAP-MIB
  ! user_gives "$SHARING" || return 0
  find_node_archives || true
  local file="$archive"
  if [[ "${flags[*]}" == *-XX:+UseZGC* || "$1" -ge 32768 ]] || user_gives '-XX:([+]UseZGC|-UseCompressedOops)'; then
    file="$large_archive"
  fi
  [[ -r "$file" ]] || return 0
  sharing=(-XX:+VerifySharedSpaces "-XX:AOTCache=$file" "$QUIET_SHARING")
}

# Each search for a service opens all jars, so kv gets only those that it needs. Other commands get these
# first, because the class path must begin with that of the archive.
choose_jars() { # COMMAND
  local jar needed=() others=()
  for jar in "${jars[@]}"; do
    case "$jar" in
      # Java 25 archives no classes as old as these, and loads them faster from here.
      picocli-*) if ((java_major == 25)); then flags+=("-Xbootclasspath/a:$lib/$jar"); else needed+=("$jar"); fi ;;
      silkkv-client-* | silkkv-router-* | silkkv-engine-* | silkkv-node-* | silkkv-ops-* | \
        grpc-api-* | grpc-core-* | grpc-netty-shaded-* | grpc-protobuf-* | grpc-stub-* | grpc-util-* | \
        guava-* | failureaccess-* | perfmark-* | protobuf-java-[0-9]* | proto-google-* | gson-* | commons-* | \
        slf4j-api-* | logback-*) needed+=("$jar") ;;
      *) [[ "$1" == kv ]] || others+=("$jar") ;;
    esac
  done
  jars=(${needed[@]+"${needed[@]}"} ${others[@]+"${others[@]}"})
  use_jars
}

# Sets kind to a name for the classes that a command will load; empty unless it is a short one of kv.
find_kind() { # COMMAND ARGUMENT...
  local secure=' --(cacert|cert|token-file)[ =]'
  kind=""
  case "$1 ${2:-}" in
    "kv get" | "kv put" | "kv del" | "kv incr" | "kv touch" | "kv scan" | "kv txn") kind="$2" ;;
    *) return 0 ;;
  esac
  [[ -z "${SILKKV_CACERT:-}${SILKKV_CERT:-}${SILKKV_TOKEN:-}${SILKKV_TOKEN_FILE:-}" && ! " $* " =~ $secure ]] || kind+=-tls
}

# An empty archive marks a JVM that cannot make one.
has_learnt() { # ARCHIVE KIND
  [[ -e "$1" && (! -s "$1" || -e "$1.lists/$2") ]]
}

# Short commands spend most of their time on loading classes. A release cannot bring their archive,
# because it fits one JDK only. So the first kv of each kind lists its classes, and has them added.
use_client_archive() { # COMMAND ARGUMENT...
  name_archives "$dist"
  local own="$client_archive" kind list
  [[ -w "$dist" ]] || own="$(cache_of "$client_archive")"
  # That of a read-only installation serves until the user has one.
  [[ -r "$client_archive" && ! -e "$own" ]] || client_archive="$own"
  choose_jars "$1"
  ! user_gives "$SHARING" || return 0
  [[ ! -s "$client_archive" ]] || sharing=("-XX:SharedArchiveFile=$client_archive" "$QUIET_SHARING")
  find_kind "$@"
  list="${own%/*}/client.$$.classes"
  if [[ -n "$kind" && -n "$own" && -z "$child" ]] && ! has_learnt "$client_archive" "$kind" &&
    { mkdir -p "${list%/*}" && touch "$list"; } 2>/dev/null; then
    sharing+=("-XX:DumpLoadedClassList=$list")
    afterwards add_to_client_archive "$own" "$kind" "$list"
  fi
}

# Ends the launcher if there is nothing to do.
prepare_archive_command() { # OPTION
  [[ "$1" != --if-missing && "$1" != --once ]] || ! find_node_archives || exit 0
  # The trial nodes must get neither the directories nor the memory of a real one, and archives are for
  # the launcher's own flags.
  # shellcheck disable=SC2086  # names have no spaces
  unset ${!SILKKV_*} JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
}

name_archives_to_make() {
  local home
  home="$(archive_home)"
  name_archives "${home:-$dist}"
  flags+=("-Dsilkkv.archive.nodes=$archive" "-Dsilkkv.archive.commands=$client_archive")
  # An image may run anywhere, but a checkout's own build is for this machine.
  [[ -n "$child" ]] && ! suits_zgc "$(machine_cpus)" || flags+=("-Dsilkkv.archive.large=$large_archive")
}

# In the background, once this command has ended: it neither waits for that nor can fail by it.
afterwards() { # COMMAND...
  (
    set +e
    trap '' HUP
    { while kill -0 $$; do sleep 1; done; "$@"; } &
  ) </dev/null >/dev/null 2>&1
}

make_archive() { # OPTION...
  SILKKV_JAVA_HOME="$java_home" _SILKKV_CHILD=1 nice -n 19 "$BASH" "$self" archive "$@"
}

# Only a command that got a reply has loaded what the next ones need.
add_to_client_archive() { # ARCHIVE KIND CLASS-LIST
  local tries=60
  if grep -q 'MessageDeframer.SingleMessageProducer' "$3"; then
    while ((tries--)) && is_locked "${1%/*}/client.lock"; do sleep 1; done
    has_learnt "$1" "$2" || make_archive "--classes=$2=$3" "--into=$1"
  fi
  rm -f "$3"
}

# The trial cluster would take memory and processors from a serving node. Only for a person at a
# terminal: a script expects nothing to outlive it.
archive_nodes_afterwards() {
  if [[ -t 2 && -n "$(archive_home)" ]] && (($$ != 1)) && ! find_node_archives; then
    echo "silkkv: when this has ended, a class archive is made in the background, for quicker starts." >&2
    afterwards make_archive --if-missing --give-way
  fi
}

# Nodes and builds go first. Waits for five seconds at most.
stop_archive_in_background() {
  local lock pid tries=50
  lock="$(archive_home)/making.lock"
  pid="$(readlink "$lock")" || return 0
  rm -f "$lock"
  while ((tries--)) && kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
}
