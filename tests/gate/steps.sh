# shellcheck shell=bash
# The steps of tests/run. Each function `step_NAME` prepares what it needs, so that it can run alone.

is_long() {
    [ -n "${OPENSTORE_TEST_LONG:-}" ]
}

step_format() {
    cargo fmt --all --check
}

step_rules() {
    cargo test --locked --workspace --test tidy
}

libraries() {
    cargo tree --locked --prefix none --format '{p} [{f}]' "$@" | sed 's/ (\*)$//' | sort -u
}

# A library that gets other features is built a second time, with all that is above it.
step_libraries() {
    local twice
    libraries --workspace --edges normal,build >"$scratch/of-programs"
    libraries --workspace --edges normal,build,dev >"$scratch/of-tests"
    twice="$(comm -23 "$scratch/of-programs" "$scratch/of-tests")"
    [ -z "$twice" ] || fail "tests turn on more features of these libraries; name them in Cargo.toml: $twice"

    libraries --package hq-node --edges normal,build >"$scratch/of-hq"
    libraries --package store-node --edges normal,build >"$scratch/of-store"
    twice="$(comm -23 "$scratch/of-hq" "$scratch/of-store")"
    [ -z "$twice" ] || fail "\`cargo install\` would build these again for hq-node; give both the same features: $twice"
    ! grep -E '^(web .*cheap-hashes|db .*scratch)' "$scratch/of-store" || fail "an installed program has a feature for tests"

    use_linters
    "$CARGO_DENY" --locked check --deny unmatched-skip licenses bans sources
}

step_scripts() {
    local python=(deploy/package docs/screenshots docs/examples tests/gate)
    use_linters
    "$PYTHON_LINTERS/ruff" format --no-cache --line-length 120 --check "${python[@]}"
    "$PYTHON_LINTERS/ruff" check --no-cache --line-length 120 "${python[@]}"
    "$PYTHON_LINTERS/mypy" --strict --cache-dir "$scratch/mypy" "${python[@]}"

    "$CONTAINER_LINTER" lint deploy/Containerfile
    if command -v micromamba >/dev/null; then
        "$(peer actionlint from_conda actionlint 1.7.12)/bin/actionlint"
    else
        echo "skipped: the workflow is linted only where micromamba can fetch actionlint"
    fi

    # The scripts of pages carry their types in comments, so pages need no build step.
    mkdir "$scratch/scripts"
    cp tests/eslint.config.mjs actors/core/web/assets/{console,pickers,tables}.js "$scratch/scripts"
    cp actors/restaurant/assets/floor_editor.js "$scratch/scripts"
    cd "$scratch/scripts"
    ln -s "$SCRIPT_LINTERS" .
    node_modules/.bin/eslint ./*.js
    node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --target es2022 --moduleDetection force ./*.js
    # The touch page is a module, and its service worker has other globals than a page.
    mkdir touch
    cp "$OLDPWD"/actors/cashier/assets/{touch,worker}.js touch
    cp "$OLDPWD"/actors/print/assets/screen.js touch
    node_modules/.bin/eslint touch/*.js
    node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --target es2022 --module es2022 --moduleDetection force touch/touch.js touch/screen.js
    node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --target es2022 --lib es2022,webworker touch/worker.js
    mkdir tickets
    cp "$OLDPWD"/actors/tickets/assets/{book,calendar,elements,hall_editor,hall_sketch,plan}.js tickets
    cp "$OLDPWD"/actors/tickets/online_shop/assets/purchase.js tickets
    node_modules/.bin/eslint tickets/*.js
    node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --target es2022 --module es2022 --moduleDetection force tickets/*.js
}

# The compiler is clippy's, so this also lints all code.
step_build() {
    local status=0
    # Downloads mostly wait, so they run beside the build. A step that lacks a peer tries again, and says why it fails.
    (use_linters; use_peers) >/dev/null 2>&1 &
    # `--all-targets` would compile each library a second time, to look for benches within it.
    cargo build --locked --workspace --bins --tests --bench '*' --keep-going || status=$?
    wait
    return $status
}

# Takes the arguments of `cargo test`.
cargo_test() {
    cargo build --locked --workspace --bins || return
    # The long run keeps the timing of a real disk.
    is_long || export TMPDIR="$scratch"
    cargo test --locked --no-fail-fast "$@"
}

# Fills `skipped` with the arguments that leave out what has a step of its own, lacks its data, or is for the long run.
choose_skipped() {
    local name names=(managing::crawl across_hosts_ processes_killed_at_random)
    skip_without OPENSTORE_SHARED on_real_data_
    skip_without TSPIOT_SOURCE a_foreign_schema
    skip_without KASA_CLIENT an_odoo_module_trades
    is_long || mapfile -t -O ${#names[@]} names < <(long_tests)
    skipped=()
    for name in "${names[@]}"; do skipped+=(--skip "$name"); done
}

skip_without() {
    [ -z "${!1:-}" ] || return 0
    echo "skipped: the tests named $2…, because $1 is not set"
    names+=("$2")
}

# A house rule makes sure that each of these names fits only its own test.
long_tests() {
    grep -rh -A 1 --include='*.rs' '^ *#\[ignore = "long' actors devices hq-node store-node tests | sed -n 's/.*fn \(\w*\)(.*/\1/p'
}

step_quick() {
    cargo_test
}

step_slow() {
    use_peers
    use_postgres
    choose_skipped
    cargo_test -- --ignored "${skipped[@]}"
}

# The quick tests have run on SQLite. These have SQL that differs on PostgreSQL.
step_postgres() {
    use_postgres
    if is_long; then
        cargo_test
        return
    fi
    local status=0
    cargo_test --test kit --test backoffice --test dataserver --test exchange || status=$?
    cargo_test --test link --test licence --test processing -- documents:: datasets:: registry:: store:: || status=$?
    cargo_test --test features -- access:: dispatch:: move_in::moving receipts:: rollout:: stock:: tickets::{chain,online,reports} || status=$?
    return $status
}

# The slow tests have run on PostgreSQL, where they can.
step_sqlite() {
    use_peers
    choose_skipped
    cargo_test -- --ignored "${skipped[@]}"
}

step_of() {
    local selections arguments status=0
    selections="$(python3 tests/gate/affected.py tests "$1")"
    use_peers
    use_postgres
    choose_skipped
    while read -ra arguments -u 3; do
        cargo_test "${arguments[@]}" --include-ignored "${skipped[@]}" || status=$?
    done 3<<<"$selections"
    return $status
}

# A browser and a demo keep two cores busy, which would starve the tests beside them.
step_crawl() {
    use_peers
    cargo_test --test all managing::crawl -- --include-ignored
}

# OpenService and OpenShow must change nothing in the core.
step_products() {
    local product scenarios=(scenarios::sale scenarios::returns)
    ! is_long || scenarios=(scenarios::)
    use_peers
    use_postgres
    for product in service show; do
        OPENSTORE_TEST_PRODUCT=$product cargo_test --test all -- --include-ignored "${scenarios[@]}"
    done
}

step_hosts() {
    if [ "$(id -u)" = 0 ] && unshare --net --mount --pid --fork --mount-proc true; then
        use_peers
        cargo_test --test all across_hosts_ -- --include-ignored
    else
        echo "skipped: the head office across hosts, because it needs root and the right to make namespaces"
    fi
}

# One head office in files, and three processes of it on PostgreSQL and NATS.
step_kills() {
    local seconds=20
    ! is_long || seconds=600
    use_postgres
    export OPENSTORE_CHAOS_SECONDS="${OPENSTORE_CHAOS_SECONDS:-$seconds}"
    cargo_test --test all processes_killed_at_random -- --include-ignored --nocapture
}

step_releases() {
    tests/releases
}
