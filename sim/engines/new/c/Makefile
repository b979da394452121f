# Where Wavetank's headers, library and program are: `wavetank new` has put them here.
WAVETANK_INCLUDE = /usr/local/include/wavetank
WAVETANK_LIBRARY = /usr/local/lib/libwavetank.a
WAVETANK_BIN = /usr/local/bin
# -O2 merges equal instructions, so that two crashes can get one line in their backtraces.
CFLAGS = -g -O1 -Wall -Wextra

# Your library: its sources and headers, or its -lyours in LDLIBS.
SOURCES = my_raft.c raft.c
HEADERS = raft.h
LDLIBS =

COMPILE = $(CC) $(CFLAGS) $(LDFLAGS) -std=c23 -I"$(WAVETANK_INCLUDE)"

my_raft.so: $(SOURCES) $(HEADERS) .flags
	$(COMPILE) -shared -fPIC -o $@ $(SOURCES) $(LDLIBS)

my_raft_test: tests/main.c $(SOURCES) $(HEADERS) .flags
	@pkg-config --exists check || { echo "The tests need Check (Debian: check, pkg-config)."; false; }
	@rm -f *.gcda
	$(COMPILE) -o $@ tests/main.c $(SOURCES) $(LDLIBS) "$(WAVETANK_LIBRARY)" \
		`pkg-config --cflags --libs check`

test: my_raft.so my_raft_test
	PATH="$$PATH:$(WAVETANK_BIN)" ./my_raft_test

clean:
	rm -f my_raft.so my_raft_test .flags *.gcda *.gcno *.gcov

# This file changes with the flags, so that other flags cause a new build.
.flags: always
	@$(CC) -std=c23 -E -x c /dev/null >/dev/null || { echo "This needs GCC 16 or clang 22." \
		"On Debian, install clang-22, and run: make CC=clang-22"; false; }
	@echo $(COMPILE) $(LDLIBS) | cmp -s - $@ || echo $(COMPILE) $(LDLIBS) >$@

.PHONY: test clean always
