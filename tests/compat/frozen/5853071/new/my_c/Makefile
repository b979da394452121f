# The folder where the simulator's header is: `wavetank new` has put it here.
WAVETANK = /usr/local/include/wavetank
CFLAGS = -g -O2 -Wall -Wextra

my_c.so: my_c.c raft.c raft.h
	$(CC) $(CFLAGS) -std=c17 -I"$(WAVETANK)" -shared -fPIC -o $@ my_c.c raft.c
