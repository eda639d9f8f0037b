# Sourced by ./trireme. `install_packages` runs `npm ci` for the checkout in $root.
# npm ci first deletes all packages, so only one may run at a time. The lock is a file with the process ids of the
# installation: this shell and npm, which survives the shell. The lock is free when none of them lives. (flock is
# missing on macOS.)

install_lock="$root/dist/npm-ci.lock"
install_entry="$install_lock.$$"

install_packages() {
  command -v npm >/dev/null 2>&1 || fail "npm is missing: install Node.js 20 or newer with npm, then run this again"
  mkdir -p "$root/dist"
  # The time distinguishes this installation from an older one with the same process id.
  printf '%s %s\n' "$$" "$(date +%s)" >"$install_entry"
  trap 'end_installation' EXIT
  trap 'end_installation; exit 130' INT
  trap 'end_installation; exit 143' TERM HUP
  await_installation
  if needs_packages; then run_npm_ci; fi
  end_installation
  trap - EXIT INT TERM HUP
}

await_installation() {
  waited=0
  # A link, not a write, so that the lock appears with its content.
  until ln "$install_entry" "$install_lock" 2>/dev/null; do
    holder=$(head -n 1 "$install_lock" 2>/dev/null || true)
    if [ -n "$holder" ] && ! installation_lives; then
      remove_lock_of "$holder"
      continue
    fi
    if [ "$waited" = 0 ] && [ -n "$holder" ]; then
      printf 'trireme: waiting for process %s, which installs npm packages here\n' "${holder%% *}" >&2
    fi
    waited=$((waited + 1))
    [ -n "$holder" ] || [ "$waited" -lt 30 ] || fail "cannot create $install_lock: is this directory writable?"
    sleep 1
  done
}

installation_lives() {
  {
    while read -r pid _; do
      if kill -0 "$pid"; then return 0; fi
    done <"$install_lock"
  } 2>/dev/null
  return 1
}

# Several shells can find the same dead lock. The one that creates this directory removes it, if it is still the same lock.
remove_lock_of() {
  claim="$install_lock.$(printf '%s' "$1" | tr ' ' -)"
  mkdir "$claim" 2>/dev/null || return 0
  if [ "$(head -n 1 "$install_lock" 2>/dev/null)" = "$1" ]; then rm -f "$install_lock"; fi
  rmdir "$claim"
}

run_npm_ci() {
  printf 'trireme: installing npm packages (npm ci)\n' >&2
  rm -f "$stamp"
  log=$(mktemp)
  # In the background, because a shell handles no signal while it waits for a foreground program.
  NODE_EXTRA_CA_CERTS="${TRIREME_EXTRA_CA_CERTS:-}" sh -c \
    'echo $$ >>"$0" && cd "$1" && exec npm ci --no-audit --no-fund' "$install_entry" "$root" >"$log" 2>&1 &
  npm_pid=$!
  if ! wait "$npm_pid"; then
    npm_pid=
    grep "^npm error" "$log" | head -n 12 >&2
    # The scripts of packages run on the pinned Node.js.
    library_advice "$(grep -E 'loading shared libraries|GLIBC_' "$log" || true)" >&2
    fail "npm ci failed: the lines above say why (everything: $log)"
  fi
  npm_pid=
  rm -f "$log"
  [ -x "$node" ] || fail "npm ci did not bring node-$platform: are optional dependencies switched off in your npm configuration?"
  cp "$root/package-lock.json" "$stamp"
}

end_installation() {
  if [ -n "${npm_pid:-}" ]; then
    kill "$npm_pid" 2>/dev/null || true
    wait "$npm_pid" 2>/dev/null || true
    npm_pid=
  fi
  if cmp -s "$install_entry" "$install_lock"; then rm -f "$install_lock"; fi
  rm -f "$install_entry"
}
