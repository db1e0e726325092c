# shellcheck shell=bash
# The steps that the `start` scripts share. README.md explains their argument and variables.
set -euo pipefail

if [ $# -gt 1 ] || [[ "${1:-}" == -* ]]; then
    echo "usage: [PROGRAMS=FOLDER] [HQ_PORT=7700] [STORE_PORT=7800] $0 [FOLDER FOR THE DATA]" >&2
    exit 64
fi
scheme="$(cd "$(dirname "$0")" && pwd)"
if [ -z "${PROGRAMS:-}" ] && [ -f "$scheme/../../../Cargo.toml" ]; then
    PROGRAMS="$(cd "$scheme/../../.." && cargo build --workspace --bins && cd "${CARGO_TARGET_DIR:-target}/debug" && pwd)"
fi
[ -z "${PROGRAMS:-}" ] || PATH="$(cd "$PROGRAMS" && pwd):$PATH"
mkdir -p "${1:-$scheme}"
cd "${1:-$scheme}"
[ -d data ] || mkdir -m 700 data
[ -z "${HQ_PORT:-}" ] || export OPENSTORE_HQ__LISTEN="127.0.0.1:$HQ_PORT"

# The arguments of `store-node run` for the till: without a terminal it has no screen.
till=(run)
if [ -t 0 ] && [ -t 1 ]; then till+=(--screen); fi

digits() { od -An -N4 -tu4 /dev/urandom | tr -d ' '; }
secret() { od -An -N12 -tx1 /dev/urandom | tr -d ' \n'; }
# The value of the key $2 in $1.toml.
setting() { sed -En "s/^$2 *= *\"?([^\" ]*).*/\1/p" "$scheme/$1.toml"; }
saved() { sed -n "s/^$1: //p" passwords; }

sample_goods_by_import() {
    hq-node import items "$scheme/../goods.csv" --config "$scheme/hq.toml" >/dev/null
}

# What the third-party back-office will do: the file first, then its flag.
sample_goods_by_exchange() {
    mkdir -p erp/in erp/out
    cp "$scheme/../goods.txt" erp/in/goods.txt
    touch erp/in/goods-flag.txt
}

# At the first start: random passwords, a cashier, and goods from the step $1.
set_up() {
    [ ! -e data/set-up ] || return 0
    # A longer PIN, when pasted at the till, would be taken for a scan.
    (umask 077 && printf 'password of admin: %s\nPIN of operator 1: %04d\n' "$(secret)" $(($(digits) % 10000)) >passwords)
    # A command creates a SQLite database only in a folder that is named by --data.
    local office=(--data "${OPENSTORE_HQ__DATA:-$(setting hq data)}")
    [ -z "$(setting hq database)" ] || office=(--config "$scheme/hq.toml")
    OPENSTORE_PIN="$(saved 'PIN of operator 1')" hq-node operator put 1 --name Owner --role store_admin "${office[@]}" >/dev/null
    "$1"
    touch data/set-up
    echo "First start. The passwords are also in $PWD/passwords:"
    cat passwords
    if [ -t 0 ] && [ -t 1 ]; then read -rp "Press Enter to open the till. "; fi
}

# Each of these two replaces the shell. The password counts only until a node has its first user.
exec_hq() {
    [ ! -f passwords ] || export "OPENSTORE_HQ__ADMIN_PASSWORD=$(saved 'password of admin')"
    exec "$@"
}

exec_store() {
    [ ! -f passwords ] || export "OPENSTORE_STORE__SERVER__ADMIN_PASSWORD=$(saved 'password of admin')"
    [ -z "${STORE_PORT:-}" ] || export OPENSTORE_STORE__LISTEN="127.0.0.1:$STORE_PORT"
    exec_hq store-node "$@" --config "$scheme/store.toml"
}

run_one_process() {
    exec_store "${till[@]}"
}

# Run the command $2... in the background with the log $1.log, and set `link` to its link address once it listens.
serve() {
    local log="$1.log" first pages
    touch "$log"
    first=$(($(wc -l <"$log") + 1))
    "${@:2}" >>"$log" 2>&1 &
    started="$! $started"
    for _ in $(seq 1200); do
        pages="$(tail -n "+$first" "$log" | sed -En 's#^(The head office is|store .* serves its pages) at (https?://[^/]*).*#\2#p')"
        if [ -n "$pages" ]; then
            echo "$1: $pages/, log in $PWD/$log"
            link="ws${pages#http}"
            return
        fi
        kill -0 $! 2>/dev/null || break
        sleep 0.1
    done
    echo "$1 did not start:" >&2
    tail -n "+$first" "$log" >&2
    exit 1
}

stop_started() {
    for process in $started; do
        if kill "$process" 2>/dev/null; then wait "$process" || true; fi
    done
}

# Enrol the node of $1.toml at `link`, unless that was done. The command $2... prints the token.
enrol() {
    [ ! -e "data/$1-enrolled" ] || return 0
    local token
    token="$("${@:2}" 2>enrol.log)" || { cat enrol.log >&2 && exit 1; }
    store-node enrol "$link" "$token" --config "$scheme/$1.toml" >/dev/null
    touch "data/$1-enrolled"
}

run_three_processes() {
    started=""
    trap stop_started EXIT
    trap 'exit 0' INT TERM HUP
    serve hq exec_hq hq-node serve --config "$scheme/hq.toml"
    enrol store hq-node node add store "$(setting store store)" --config "$scheme/hq.toml"
    OPENSTORE_STORE__SERVER__HQ="$link/link" serve store exec_store run
    enrol till store-node node add till "$(setting till number)" --config "$scheme/store.toml"
    # In the background, so that this shell can take signals.
    OPENSTORE_STORE__TILL__SERVER="$link/link" store-node "${till[@]}" --config "$scheme/till.toml" <&0 &
    started="$! $started"
    wait $!
}
