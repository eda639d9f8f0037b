#!/bin/sh
# Starts Node with flags that keep its memory small: launch.sh NODE ARGUMENTS...
# Measured at a member of the store: a young generation with halves of 4 MiB saves 50 MB with 1,000 clients, and two
# malloc arenas save 20 MB. CPU for each operation is equal within noise; puts may take a tenth more. With a heap limit
# V8 collects earlier: just below 2 GiB a member with 100,000 keys took 40 MB less than without a limit. Set
# TRIREME_HEAP_MB=8000 for a larger heap.
set -eu
node=$1
shift
# A request of the Kubernetes API makes much more garbage than one of the store. With halves of 16 MiB a create takes a
# sixth less CPU, and the peak of memory is the same. A server takes more only with a large heap: see young-generation.ts.
case " $* " in
  *" server "*) half=64 ;;
  *) half=4 ;;
esac
MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
export MALLOC_ARENA_MAX
exec "$node" "--max-semi-space-size=$half" "--max-old-space-size=${TRIREME_HEAP_MB:-2000}" "$@"
