#!/bin/sh
# Builds liblattice.so in the present folder. $CC compiles for the target, and $HOST_CC for this machine.
set -eu
here=$(dirname "$0")
quickjs=${1:-}
# Android's compilers find their own jni.h.
jni=${2:-.}
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

if [ -f "$quickjs/quickjs.c" ]; then
  set -- -I"$quickjs" -fwrapv -D_GNU_SOURCE -DCONFIG_VERSION="\"$(cat "$quickjs/VERSION")\""
  for name in quickjs dtoa libregexp libunicode cutils; do set -- "$@" "$quickjs/$name.c"; done
  # Bytecode runs only in the version that has written it, so its compiler comes from the same sources.
  qjsc=$work/qjsc
  ${HOST_CC:-cc} -o "$qjsc" "$@" "$quickjs/qjsc.c" "$quickjs/quickjs-libc.c" -lm -ldl -lpthread
elif [ -x "$quickjs/bin/qjsc" ]; then
  qjsc=$quickjs/bin/qjsc
  set -- -I"$quickjs/include/quickjs" "$quickjs/lib/quickjs/libquickjs.a"
else
  echo "no QuickJS in \"$quickjs\": run build.sh QUICKJS_SOURCES [FOLDER_OF_JNI_H]" >&2
  exit 2
fi

"$qjsc" -c -s -N lattice_script -o "$work/script.c" "$here/lattice.js"
# Newer phones have pages of 16 KiB, and a library that is aligned for them also loads with smaller ones.
# A missing symbol must fail here, and not on the phone. Apple's linker has none of these options.
case $(${CC:-cc} -dumpmachine) in
  *-apple-*) ;;
  *) set -- "$@" -Wl,-z,max-page-size=16384,-z,common-page-size=16384,-z,defs,-soname,liblattice.so ;;
esac
${CC:-cc} -O2 -shared -fPIC -fvisibility=hidden -pthread -o liblattice.so -I"$jni" -I"$jni/linux" \
  "$here/engine.c" "$work/script.c" "$@" -lm
