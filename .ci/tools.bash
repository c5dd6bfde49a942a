# The programs that tests need beside a JDK and Maven. Part of .ci/run.

# A browser, containers, etcd, Redis, Prometheus, wrong clocks, disks without power, signatures, the network
# of pods; what reads shell scripts; and a model checker, which compiles C.
readonly packages=(chromium conntrack containernetworking-plugins curl fonts-dejavu-core docker.io docker-compose etcd-server gcc gpg gpg-agent iproute2 iptables libc6-dev libfaketime mmdebstrap openssl prometheus redis-server redis-tools shellcheck spin xfsprogs)
# From conda-forge; weed is an S3 server.
readonly programs=(actionlint coredns helm kubelet kustomize grpcurl weed)
readonly tools="$PWD/target/ci"
own_engine=""

install_tools() {
  if ! dpkg -s "${packages[@]}" >/dev/null 2>&1; then
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${packages[@]}"
  fi
  PATH="$PATH:$tools/conda/bin"
  if ! type -P "${programs[@]}" >/dev/null; then
    # A Kubernetes that works with the containerd of Debian 12.
    micromamba create -y -q -p "$tools/conda" -c conda-forge actionlint kustomize grpcurl seaweedfs coredns \
      kubernetes-helm kubernetes-{client,node,server}=1.31
  fi
  if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null; then
    [[ -d "$tools/nodejs" ]] || micromamba create -y -q -p "$tools/nodejs" -c conda-forge nodejs=26
    PATH="$tools/nodejs/bin:$PATH"
  fi
}

# Prints a PATH with every program of the present one, but for those that install_tools brings.
path_without_tools() {
  local bin="$tools/plain-bin" directories directory program
  rm -rf "$bin"
  mkdir -p "$bin"
  IFS=: read -ra directories <<<"$PATH"
  for directory in "${directories[@]}"; do
    for program in "$directory"/*; do
      [[ ! -x "$program" || -e "$bin/${program##*/}" ]] || ln -s "$program" "$bin"
    done
  done
  for program in "${programs[@]}" git iptables node npm $(dpkg -L "${packages[@]}" 2>/dev/null | grep -E '/s?bin/.'); do
    rm -f "$bin/${program##*/}"
  done
  echo "$bin"
}

start_container_engine() {
  if ! docker info >/dev/null 2>&1; then
    own_engine=yes
    ops/docker/engine-up
  fi
}

# An engine that was there before stays.
stop_own_container_engine() {
  [[ -z "$own_engine" ]] || ops/docker/engine-down
}
