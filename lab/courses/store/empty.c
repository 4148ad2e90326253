/*
 * A store on Raft.
 *
 * store.h describes the functions that you write, and the functions that you can call. Start with
 * store_make() and store_do(). Then run `make 2`: it names the next missing function.
 */
#include "store.h"

struct store {
	int count;
};
