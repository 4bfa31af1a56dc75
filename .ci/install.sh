# Installs what the jobs of .ci/run need beside `npm ci`. This takes Debian, root and micromamba.

# Third-party clients, two proxies, two shells, tools for network namespaces, three browsers, Prometheus, systemd-analyze,
# and a C compiler.
debian_packages=(curl nghttp2-client python3-grpcio python3-protobuf nginx haproxy iproute2 zsh fish age
  protobuf-compiler-grpc prometheus systemd python3-jwt python3-cryptography shellcheck
  chromium chromium-driver firefox-esr webkit2gtk-driver xvfb xauth gcc libc6-dev)

# What Debian lacks, or has too old: an S3 server, grpcurl, Firefox's driver, and the tools that check deploy/ and the workflow.
conda_packages=(rclone=1.73.1 kubernetes-helm=4.2.0 kubernetes-server=1.34.3 etcd=3.4.16 docker-compose=5.5.1
  grpcurl=1.9.3 actionlint=1.7.12 geckodriver=0.37.1)

# Installs these packages of Debian, if one is missing.
use_debian() {
  dpkg --status "$@" > /dev/null 2>&1 && return
  apt-get update && apt-get install -y --no-install-recommends "$@"
}

# Puts these packages of conda-forge first on PATH. Later runs reuse the installation.
use_conda() {
  local prefix
  prefix="${TMPDIR:-/tmp}/kvorum-ci-$(cksum <<< "$*" | cut -d ' ' -f 1)"
  if [ ! -e "$prefix/.complete" ]; then
    rm -rf "$prefix"
    micromamba create -y -q -p "$prefix" -c conda-forge "$@" || return
    touch "$prefix/.complete"
  fi
  PATH="$prefix/bin:$PATH"
}

# Takes a version such as 26 or 26.1.0.
use_node() {
  [[ $(node --version 2> /dev/null). == "v$1".* ]] || use_conda "nodejs=$1" || return
  echo "Node.js $(node --version)"
}

# Puts this version of Node.js last on PATH, where tests look for it.
append_node() {
  local before=$PATH
  use_conda "nodejs=$1" && PATH=$before:${PATH%%:*}
}

install_tools() {
  if ! command -v micromamba > /dev/null; then
    echo 'error: CI installs Node.js and its tools with micromamba; put micromamba on PATH' >&2
    return 1
  fi
  use_debian "${debian_packages[@]}"
  use_conda "${conda_packages[@]}"
}
