# Builds the C template of 0.3.0 as old.so, and as new.so with another meaning of `commit`.
set -e
build() { sed "$2" raft.c >"$1.c" && $PLUGIN_CC -I../root "$1.c" my_c.c -o "$1.so"; }
build old ''
build new 's/\.commit = r->commit,/.commit = r->commit + 1,/; /r->commit/s/m->commit/(m->commit - 1)/g'
