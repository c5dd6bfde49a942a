# shellcheck shell=bash disable=SC2154,SC2034  # the launcher sets what this reads, and reads what it sets
# The launcher's part for the user's JVM options: reads them as the JVM will, and makes room for them.

# Sets words to those of a text. Quotes keep white space in a word.
split_words() { # TEXT
  local LC_ALL=C text="$1 " word="" part piece=$'^([^"\'[:space:]]+|"[^"]*"|\'[^\']*\'|.)'
  words=()
  while [[ "$text" =~ $piece ]]; do
    part="${BASH_REMATCH[1]}"
    text="${text:${#part}}"
    case "$part" in
      [[:space:]]) words+=(${word:+"$word"}) && word="" ;;
      \"*\" | \'*\') word+="${part:1:${#part}-2}" ;;
      *) word+="$part" ;;
    esac
  done
}

# Adds to user_options, with what the files among them hold. The JVM complains of a file that is missing.
add_options() { # DEPTH PREFIX TEXT
  local words option file prefix
  split_words "$3"
  for option in ${words[@]+"${words[@]}"}; do
    user_options+=("$2$option")
    case "$option" in
      @*) file="${option#@}" prefix="" ;;
      -XX:VMOptionsFile=*) file="${option#*=}" prefix="" ;;
      -XX:Flags=*) file="${option#*=}" prefix=-XX: ;;
      *) continue ;;
    esac
    if (($1 < 3)) && [[ -f "$file" && -r "$file" ]]; then
      add_options $(($1 + 1)) "$prefix" "$(LC_ALL=C sed -e 's/^#.*//' -e 's/[[:space:]]#.*//' <"$file")"
    fi
  done
}

# Sets user_options to all of them, in the JVM's order, option_variables to the names of the variables
# that hold some, and extra to those that the launcher has to pass on.
read_user_options() {
  local words name
  user_options=() option_variables=""
  for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS SILKKV_JAVA_OPTS _JAVA_OPTIONS; do
    [[ -n "${!name:-}" ]] || continue
    option_variables+=" $name"
    add_options 0 "" "${!name}"
  done
  split_words "${SILKKV_JAVA_OPTS:-}"
  extra=(${words[@]+"${words[@]}"})
}

# Whether an option of the user starts like that. Sets given to the rest of the last one.
user_gives() { # PATTERN
  local option pattern="^($1)" missing=1
  for option in ${user_options[@]+"${user_options[@]}"}; do
    [[ ! "$option" =~ $pattern ]] || given="${option:${#BASH_REMATCH[1]}}" missing=0
  done
  return "$missing"
}

# Sets mib to the size in the last such option. Fails without one.
user_size() { # PATTERN
  local given size='^0*([0-9]{1,15})([kKmMgGtT]?)$'
  user_gives "$1" && [[ "$given" =~ $size ]] || return 1
  mib="${BASH_REMATCH[1]}"
  case "${BASH_REMATCH[2]}" in
    "") mib=$(((mib + 1048575) >> 20)) ;;
    [kK]) mib=$(((mib + 1023) >> 10)) ;;
    [gG]) mib=$((mib << 10)) ;;
    [tT]) mib=$((mib << 20)) ;;
  esac
}

# Whether the user has neither chosen another collector nor turned this one off.
user_allows() { # COLLECTOR
  local given name option last
  for name in SerialGC ParallelGC G1GC ZGC ShenandoahGC EpsilonGC; do
    last=""
    for option in ${user_options[@]+"${user_options[@]}"}; do
      [[ "$option" != -XX:[-+]"Use$name" ]] || last="${option:4:1}"
    done
    [[ "$last$name" != "-$1" && ("$last" != + || "$name" == "$1") ]] || return 1
  done
  ! user_gives '-XX:[+]AggressiveHeap'
}

readonly HEAP_SIZE='-Xmx|-XX:MaxHeapSize='
readonly HEAP_LIMIT="$HEAP_SIZE|-XX:(MaxRAM|MinRAM|ErgoHeapSizeLimit|[+]AggressiveHeap)"
readonly HEAP_START='-Xms|-XX:(InitialHeapSize|MinHeapSize)='
readonly YOUNG_SIZE='-Xmn|-XX:(Max)?NewSize='

# Changes heap, in MiB, to the user's limit; without one, raises it to what the user's other sizes need.
fit_heap_to_user() { # MEMORY-MIB
  local given mib memory="$1" percent=25 number='^0*([0-9]{1,3})([.][0-9]*)?$'
  if user_size "$HEAP_SIZE"; then
    heap=$mib
  elif user_gives "$HEAP_LIMIT"; then
    # An estimate, for the other flags: the JVM works it out.
    if user_size -XX:MaxRAM=; then memory=$mib; elif ((memory > 0)); then mib="$(machine_memory)" && memory="${mib:-$memory}"; fi
    ! user_gives -XX:MaxRAMPercentage= || [[ ! "$given" =~ $number ]] || percent="${BASH_REMATCH[1]}"
    heap=$((memory * percent / 100))
  else
    ! user_size "$HEAP_START" || heap=$((mib > heap ? mib : heap))
    ! user_size -XX:SoftMaxHeapSize= || heap=$((mib > heap ? mib : heap))
    ! user_size "$YOUNG_SIZE" || heap=$((mib >= heap ? 2 * mib : heap))
  fi
}

# Pairs of patterns: with an option of the first kind, the launcher's flags of the second kind go.
readonly RIVALS=(
  "$HEAP_LIMIT" -Xmx
  "$HEAP_START|-XX:InitialRAM" -Xms
  "$YOUNG_SIZE|-XX:(NewRatio|G1(Max)?NewSizePercent)=" '-XX:(G1)?(Max)?NewSize'
  '-XX:(InitialTenuringThreshold|[+](Always|Never)Tenure)' -XX:MaxTenuringThreshold
  '-XX:(InitiatingHeapOccupancyPercent|G1IHOP)=' '-XX:(InitiatingHeapOccupancyPercent|G1IHOP)='
  '-XX:([-+]Use(LargePages|HugeTLBFS|SHM)|[+]UseZGC)' '-XX:[+]UseTransparentHugePages'
  '-XX:(-TieredCompilation|CompilationMode=|[+]Use(JVMCICompiler|GraalJIT)|CompileThreshold)' '-XX:(Tier|CompileThreshold)'
)

# Takes out of flags what the user has decided otherwise. The command line would win over most variables.
yield_to_user() {
  [[ -n "$option_variables" ]] || return 0
  local given mib flag name i kept=() rivals="" names=" "
  for ((i = 0; i < ${#RIVALS[@]}; i += 2)); do
    ! user_gives "${RIVALS[i]}" || rivals+="${rivals:+|}^(${RIVALS[i + 1]})"
  done
  for flag in ${user_options[@]+"${user_options[@]}"}; do
    name="${flag/#-XX:[-+]/-XX:}"
    names+="${name%%=*} "
  done
  for flag in "${flags[@]}"; do
    [[ -z "$rivals" || ! "$flag" =~ $rivals ]] || continue
    name="${flag/#-XX:[-+]/-XX:}"
    case "$flag" in
      # These add up, or have to come before ours.
      -XX:+Unlock* | -Xlog* | --enable-* | --add-*) ;;
      # It has to be below the limit, which only the JVM knows of a percentage.
      -Xms*) if user_gives "$HEAP_LIMIT" && { ! user_size "$HEAP_SIZE" || ((mib < ${flag//[^0-9]/})); }; then continue; fi ;;
      *) [[ "$names" != *" ${name%%=*} "* ]] || continue ;;
    esac
    kept+=("$flag")
  done
  flags=("${kept[@]}")
}

# Options for logs build on those before them, so these go before the user's.
log_before_user() { # FLAG...
  local given name
  for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS; do
    if [[ -n "${!name:-}" ]] && user_gives '-Xlog|-verbose'; then
      [[ "${!name}" == "$* "* ]] || export "$name=$* ${!name}"
      return
    fi
  done
  flags+=("$@")
}

# For an option of the user that cannot work, or would damage data.
overrule_user() { # OPTION
  extra+=("$1")
  [[ -z "${_JAVA_OPTIONS:-}" ]] || _JAVA_OPTIONS+=" \"$1\""
}
