#!/usr/bin/env bash
# Measures the durable counter on three hosts of this machine, and prints JSON for internal/bench/figures. The
# clients and the actors are in a fourth process. It needs Linux, and the ports 17071 to 17073.
#
#   internal/bench/hosts.sh bin/pawl --clients 64 --keys 1000    # or other flags of pawl bench call
set -euo pipefail
pawl=$1
shift
hosts=127.0.0.1:17071,127.0.0.1:17072,127.0.0.1:17073
dir=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -r "$dir"' EXIT
for host in ${hosts//,/ }; do
  "$pawl" serve --app bench --hosts $hosts --host "$host" --data "$dir/${host#*:}" 2>/dev/null &
done
"$pawl" ready --engine pawl://$hosts >&2
"$pawl" bench call --json --on pawl://$hosts --durability disk --no-probe "$@"
pids=$(jobs -p) # the subshell of a pipeline has no jobs
for pid in $pids; do
  awk '/VmHWM/ {print $2}' "/proc/$pid/status"
done | sort -n | awk 'END {printf "{\"host_mib\": %.0f}\n", $1 / 1024}'
