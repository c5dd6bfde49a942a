# shellcheck shell=bash disable=SC2154  # the launcher sets what this reads
# The launcher's part for a source checkout: builds it when its sources have changed.

readonly OLDEST_MAVEN=3.10
stamp="$dist/sources.cksum"

try_lock() { # LINK PID
  [[ ! -L "$1" ]] || is_locked "$1" || rm -f "$1"
  ln -s "$2" "$1" 2>/dev/null
}

# Of all processes.
command_lines() {
  if [[ -r /proc/self/cmdline ]]; then
    cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' ' ' || true
  else
    ps -Awwo args=
  fi
}

is_built() {
  local ops=("$lib"/silkkv-ops-*.jar) labs=("$dist"/lab/silkkv-*.jar)
  [[ -f "${ops[0]}" && ("$lab" != needed || -f "${labs[0]}") ]]
}

# Runs find over what the jars are made of, without the files that editors leave.
sources() (
  cd "$root" || exit
  shopt -s nullglob
  find pom.xml ./*/pom.xml {client,ops}/*/pom.xml ./*/src/main {client,ops}/*/src/main ! -name '[.#]*' ! -name '*~' "$@"
)

sources_checksum() {
  sources -type f -exec cksum {} + | LC_ALL=C sort | cksum
}

# Contents decide, so that a touch or a wrong clock causes no build. After a build by plain Maven,
# file times decide once, and the checksum is noted then.
is_current() {
  local newest="$stamp" jar
  for jar in "$dist"/{lib,lab}/silkkv-*.jar; do
    [[ ! "$jar" -nt "$newest" ]] || newest="$jar"
  done
  if [[ "$newest" == "$stamp" && -s "$stamp" ]]; then
    [[ "$(sources_checksum)" == "$(<"$stamp")" ]]
  else
    [[ -z "$(sources -newer "$newest")" ]] || return 1
    [[ ! -w "$dist" ]] || { sources_checksum >"$stamp.$$" && mv -f "$stamp.$$" "$stamp"; } || true
  fi
}

# Sets version to Maven's. One that does not tell is left to fail in the build, with its own message.
has_old_maven() {
  local pattern="Apache Maven ($VERSION_PATTERN)"
  [[ "$(cd / && build_with mvn -v 2>/dev/null </dev/null || true)" =~ $pattern ]] || return 1
  version="${BASH_REMATCH[1]}"
  is_older "$version" "$OLDEST_MAVEN"
}

# Prints why the jars cannot be built now, if so. A JVM loads classes from them for as long as it runs.
build_obstacle() {
  local running version remedy="install $OLDEST_MAVEN or newer from https://maven.apache.org"
  running="$(command_lines)"
  if [[ "$running" == *"-Dsilkkv.lib=$lib "* ]]; then
    echo "processes of this build are running; stop them first"
  elif [[ "$running" == *"-Dmaven.multiModuleProjectDirectory=$root "* ]]; then
    echo "Maven is running in $root; wait for it"
  elif ! type -P mvn >/dev/null; then
    echo "Maven is not on the PATH; $remedy"
  elif has_old_maven; then
    echo "Maven $version is too old; $remedy"
  elif ! mkdir -p "$dist" 2>/dev/null || [[ ! -w "$dist" || ! -w "${dist%/*}" ]]; then
    echo "$dist is not writable; run this once as its owner"
  fi
}

build_if_needed() {
  local lock="$dist/build.lock" obstacle
  if [[ -n "$child" || "${SILKKV_REBUILD:-}" == no || ! -f "$root/pom.xml" ]] && is_built; then
    return
  fi
  if is_locked "$lock"; then
    echo "silkkv: waiting for the build that holds $lock ..." >&2
    while is_locked "$lock"; do sleep 1; done
  fi
  if is_built && is_current; then
    return
  fi
  stop_archive_in_background
  obstacle="$(build_obstacle)"
  if [[ -z "$obstacle" ]] && try_lock "$lock" $$; then
    (build) || { rm -f "$lock"; exit 70; }
    rm -f "$lock"
  elif is_locked "$lock"; then
    build_if_needed
  elif is_built; then
    echo "silkkv: the sources have changed, but the old build is used: ${obstacle:-cannot create $lock}." >&2
  else
    fail "SilkKV is not built, and ${obstacle:-$lock cannot be created}."
  fi
}

build() {
  local maven=(mvn -B -Dquick -Dno-release -Pno-tests -DskipTests package) why=once checksum log="$dist/build.log"
  ! is_built || why="because its sources have changed; SILKKV_REBUILD=no skips this"
  echo "silkkv: building SilkKV, $why (${maven[*]}); this takes a minute or two ..." >&2
  checksum="$(sources_checksum)"
  # Maven would leave the old version of a library beside the new one.
  rm -rf "$lib.old"
  [[ ! -d "$lib" ]] || mv "$lib" "$lib.old"
  if ! (cd "$root" && build_with "${maven[@]}") </dev/null 2>&1 | tee "$log" | show_build_steps >&2 || ! is_built; then
    rm -rf "$lib"
    [[ ! -d "$lib.old" ]] || mv "$lib.old" "$lib"
    tail -n 40 "$log" >&2
    fail "the build failed; the end of $log is above. Try 'mvn -DskipTests package' in $root."
  fi
  rm -rf "$lib.old"
  echo "$checksum" >"$stamp"
}

# Of Maven's output, one line for each module, and one if it has to download libraries for it.
show_build_steps() {
  local line downloads="" module='Building (.*[^ ]) [^ ]+ +(\[[0-9]+/[0-9]+\])'
  while IFS= read -r line; do
    if [[ "$line" =~ $module ]]; then
      echo "  ${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"
      downloads=""
    elif [[ "$line" == *"Downloading from"* && -z "$downloads" ]]; then
      echo "        downloading libraries"
      downloads=shown
    fi
  done
}

# Maven's own choice of a JDK stands when it is new enough.
build_with() {
  local version own="${JAVA_HOME:-}"
  if [[ -z "$own" ]] && type -P javac >/dev/null; then
    own="$(dirname "$(dirname "$(readlink -f "$(type -P javac)")")")"
  fi
  find_version "${own:-/nonexistent}"
  if is_older "$version" "$OLDEST_JAVA"; then
    export JAVA_HOME="$java_home"
  fi
  "$@"
}
