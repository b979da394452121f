# The folder where the simulator's header is: `wavetank new` has put it here.
WAVETANK = /usr/local/include/wavetank
# -O2 merges equal instructions, so that two crashes can get one line in their backtraces.
CFLAGS = -g -O1 -Wall -Wextra

my_c.so: my_c.c raft.c raft.h
	$(CC) $(CFLAGS) -std=c17 -I"$(WAVETANK)" -shared -fPIC -o $@ my_c.c raft.c
