#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# wasm_test.sh compiles libraft for WebAssembly as it is, and runs a program there that
# uses all of it. Nothing of the system is asked for but wasi-libc.
set -eu
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

cat >"$scratch/run.mjs" <<'END'
import { readFile } from "node:fs/promises"
import { WASI } from "node:wasi"
const wasi = new WASI({ version: "preview1" })
const program = await WebAssembly.compile(await readFile(process.argv[2]))
wasi.start(await WebAssembly.instantiate(program, { wasi_snapshot_preview1: wasi.wasiImport }))
END

library=$(find raft -name '*.c' ! -path 'raft/test/*' ! -name '*_test.c' ! -name '*_main.c' ! -name '*_fuzz.c' ! -name '*_bench.c')
# Debian 12's wasi-libc knows only the target's old name.
# shellcheck disable=SC2086 # one word for each file
clang-22 --target=wasm32-wasi -Wno-deprecated -std=c23 -O1 -Wall -Wextra -Werror -D_GNU_SOURCE -I. \
	-o "$scratch/api.wasm" raft/test/install/api_main.c $library
said=$(node --no-warnings "$scratch/run.mjs" "$scratch/api.wasm")
[ "$said" = ok ] || { echo "$said"; exit 1; }
