# shellcheck shell=bash disable=SC2154,SC2034  # the launcher sets what this reads, and reads what it sets
# The launcher's part for class archives: names them, gives them to the JVM, and has them made.

# Prints where the archives of a read-only installation are; nothing if the user has no cache.
cache_of() { # PATH
  [[ ! -O "${XDG_CACHE_HOME:-${HOME:-}}" ]] || echo "${XDG_CACHE_HOME:-$HOME/.cache}/silkkv${1//[^A-Za-z0-9._\/-]/_}"
}

# Prints the directory for new archives.
archive_home() {
  if [[ -w "$dist" ]]; then echo "$dist"; else cache_of "$dist"; fi
}

# Loading and verifying some 8,000 classes is a third to a half of a node's start, and most of the wait
# at its first planned event. An archive of them spares that; since Java 25 they are also linked.
# Large nodes, whose pointers are not compressed, have their
# own, and so have short commands.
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
  making=ArchiveClassesAtExit
  ((java_major < 25)) || making=AOTCacheOutput
}

# Fails if nodes have no archive yet.
find_node_archives() {
  name_archives "$dist"
  [[ -r "$archive" || -r "$large_archive" || -w "$dist" ]] || name_archives "$(cache_of "$dist")"
  [[ -r "$archive" ]]
}

# The JVM checks the sums, because a damaged archive would crash it.
use_node_archive() { # HEAP-MIB
  find_node_archives || true
  local file="$archive" options="${flags[*]} ${SILKKV_JAVA_OPTS:-}"
  [[ "$options" != *-XX:+UseZGC* && "$1" -lt 32768 ]] || file="$large_archive"
  # The node that makes one cannot use another.
  [[ -r "$file" && "$options" != *"-XX:$making="* ]] || return 0
  flags+=(-XX:+VerifySharedSpaces)
  if ((java_major >= 25)); then
    flags+=("-XX:AOTCache=$file" "-Xlog:cds*=off,aot*=off:stderr")
  else
    flags+=("-XX:SharedArchiveFile=$file" "-Xlog:cds*=off:stderr")
  fi
}

# Sets arguments to those of ArchiveCommand, or ends the launcher if there is nothing to do.
#   --if-missing  not if there is an archive
#   --once        nor after an attempt that failed, so that it cannot keep a service from starting
prepare_archive_command() { # OPTION
  local home pointers
  [[ -z "$1" ]] || ! find_node_archives || exit 0
  home="$(archive_home)"
  { [[ -n "$home" ]] && mkdir -p "$home"; } 2>/dev/null || fail "cannot write to $dist or to a cache directory; run this as its owner, or set XDG_CACHE_HOME."
  name_archives "$home"
  if [[ "$1" == --once ]]; then
    [[ ! -e "$archive.tried" ]] || exit 0
    rm -f "$home"/classes-*.tried
    touch "$archive.tried"
  fi
  # The trial nodes must get neither the directories nor the memory of a real one.
  # shellcheck disable=SC2086  # names have no spaces
  unset ${!SILKKV_*}
  arguments=(archive "$making" "$archive" "$client_archive")
  # An image may run anywhere, but a checkout's own build is for this machine.
  if [[ -z "$child" ]] || suits_zgc "$(machine_cpus)"; then
    ((java_major >= 21)) && pointers=-XX:+UseZGC || pointers=-XX:-UseCompressedOops
    arguments+=("--large-file=$large_archive" "--large-options=$pointers -Xmx512m")
  fi
}

# The trial cluster would take memory and processors from a serving node, so it runs once this command
# has ended. Only for a person at a terminal: a script expects nothing to outlive it.
archive_afterwards() {
  local home
  home="$(archive_home)"
  if [[ -t 2 && -n "$home" ]] && (($$ != 1)) && ! find_node_archives; then
    echo "silkkv: when this has ended, a class archive is made in the background, for quicker starts." >&2
    (trap '' HUP; make_archive_in_background "$home" &) </dev/null >/dev/null 2>&1
  fi
}

# It goes on for as long as it has its lock.
make_archive_in_background() { # DIRECTORY
  local lock="$1/making.lock" pid maker
  set +e
  while kill -0 $$; do sleep 1; done
  pid="$(exec sh -c 'echo $PPID')"
  mkdir -p "$1" && try_lock "$lock" "$pid" || return 0
  if [[ "$(command_lines)" != *"-Dsilkkv.lib=$lib "* ]]; then
    SILKKV_JAVA_HOME="$java_home" _SILKKV_CHILD=1 nice -n 19 "$self" archive --if-missing &
    maker=$!
    while kill -0 "$maker"; do
      [[ "$(readlink "$lock")" == "$pid" ]] || kill "$maker"
      sleep 0.2
    done
  fi
  [[ "$(readlink "$lock")" != "$pid" ]] || rm -f "$lock"
}

# Nodes and builds go first. Waits for five seconds at most.
stop_archive_in_background() {
  local lock pid tries=50
  lock="$(archive_home)/making.lock"
  pid="$(readlink "$lock")" || return 0
  rm -f "$lock"
  while ((tries--)) && kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
}

# Short commands spend most of their time on loading classes. A release cannot bring their archive,
# because it fits one JDK only, so kv makes it.
use_client_archive() { # COMMAND
  case "${SILKKV_JAVA_OPTS:-}" in *-Xshare* | *ClassList* | *Archive* | *AOT*) return 0 ;; esac
  name_archives "$dist"
  # Java 17 archives no class whose URL has an escape, as for a space. It gets a copy of the jars.
  local plain="${client_archive//[^A-Za-z0-9._\/-]/_}" copy=""
  [[ "$plain" == "$client_archive" ]] || ((java_major >= 25)) || copy=yes
  if [[ -n "$copy" || (! -r "$client_archive" && ! -w "$dist") ]]; then
    client_archive="$(cache_of "$client_archive")"
    [[ -n "$client_archive" ]] || return 0
  fi
  local list="${client_archive%/*}/client.$$.classes"
  if [[ -s "$client_archive" ]]; then
    [[ ! -d "$client_archive.lib" ]] || use_jars_in "$client_archive.lib"
    flags+=("-XX:SharedArchiveFile=$client_archive" "-Xlog:cds*=off:stderr")
    ((java_major < 25)) || flags+=("-Xlog:aot*=off:stderr")
  elif [[ "$1" == kv && -z "$child" && ! -e "$client_archive" ]] && { mkdir -p "${list%/*}" && touch "$list"; } 2>/dev/null; then
    (dump_client_archive "$list" "$copy" &) </dev/null >/dev/null 2>&1
    flags+=("-XX:DumpLoadedClassList=$list")
  fi
}

# In the background, once the command has ended: it neither waits for this nor can fail by it.
dump_client_archive() { # CLASS-LIST COPY-JARS
  local lock="${1%/*}/client.lock" draft="$1.new" pid
  set +e
  trap '' HUP
  while kill -0 $$; do sleep 1; done
  pid="$(exec sh -c 'echo $PPID')"
  # Only a command that got a reply has loaded what the next ones need.
  if grep -q 'MessageDeframer.SingleMessageProducer' "$1" && [[ ! -e "$client_archive" ]] && try_lock "$lock" "$pid"; then
    rm -rf "${client_archive%-*}"-*.archive{,.lib} "${1%/*}"/client.*.new
    if [[ -n "$2" ]] && mkdir "$draft" && cp "$lib"/*.jar "$draft" && mv "$draft" "$client_archive.lib"; then
      use_jars_in "$client_archive.lib"
    fi
    rm -rf "$draft"
    # An empty archive marks a JVM that cannot make one. A torn one would crash it.
    nice "$java_home/bin/java" "${flags[@]}" -Xshare:dump "-XX:SharedClassListFile=$1" \
      "-XX:SharedArchiveFile=$draft" -cp "$classpath" || rm -f "$draft"
    touch "$draft"
    sync "$draft"
    mv "$draft" "$client_archive"
    rm -f "$lock"
  fi
  rm -f "$1"
}
