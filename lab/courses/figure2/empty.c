/*
 * One server of a Raft cluster: Figure 2 of the paper, as code.
 *
 * figure2.h lists the functions that the tests call, and the functions that you can call. Begin
 * with raft_make(). Then run `make 3A`: it names the next function that is missing.
 */
#include "figure2.h"

struct raft {
	int me;
};
