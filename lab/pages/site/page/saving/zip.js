// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Writes and reads zip files of a few small files. The format is that of PKWARE's APPNOTE.TXT.
import { inflated } from "../../../parts/inflate.js";

const LOCAL_HEADER = 0x04034b50;
const CENTRAL_HEADER = 0x02014b50;
const END_RECORD = 0x06054b50;
const LOCAL_HEADER_BYTES = 30;
const CENTRAL_HEADER_BYTES = 46;
const END_RECORD_BYTES = 22;
const ZIP_VERSION = 20;
const STORED = 0;
const MOST_FILE_BYTES = 1 << 20;

/** @param {Uint8Array} bytes */
function crc32(bytes) {
	let crc = ~0;
	for (const byte of bytes) {
		crc ^= byte;
		for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
	}
	return ~crc;
}

/** @param {number} value */
const u16 = (value) => [value & 255, (value >>> 8) & 255];
/** @param {number} value */
const u32 = (value) => [...u16(value), ...u16(value >>> 16)];

/** @param {Date} now */
function dosTime(now) {
	const time = (now.getHours() << 11) | (now.getMinutes() << 5) | (now.getSeconds() >> 1);
	const date = ((now.getFullYear() - 1980) << 9) | ((now.getMonth() + 1) << 5) | now.getDate();
	return [...u16(time), ...u16(date)];
}

/**
 * @param {[string, string][]} files Each has an ASCII path, and a text.
 * @returns {Blob}
 */
export function zipped(files) {
	const encoder = new TextEncoder();
	const parts = [];
	const directory = [];
	let offset = 0;
	for (const [path, text] of files) {
		const name = encoder.encode(path);
		const data = encoder.encode(text);
		const size = u32(data.length);
		const format = [u16(ZIP_VERSION), u16(0), u16(STORED), dosTime(new Date())];
		const common = [...format, u32(crc32(data)), size, size, u16(name.length), u16(0)].flat();
		const unused = new Array(10).fill(0); // comment, disk and attributes
		parts.push(Uint8Array.from([...u32(LOCAL_HEADER), ...common, ...name]), data);
		directory.push(...u32(CENTRAL_HEADER), ...u16(ZIP_VERSION), ...common, ...unused);
		directory.push(...u32(offset), ...name);
		offset += LOCAL_HEADER_BYTES + name.length + data.length;
	}

	const count = u16(files.length);
	const end = [u32(END_RECORD), u32(0), count, count, u32(directory.length), u32(offset), u16(0)];
	return new Blob([...parts, Uint8Array.from([...directory, ...end.flat()])]);
}

/** @param {ArrayBuffer} buffer */
export function isZip(buffer) {
	if (buffer.byteLength < LOCAL_HEADER_BYTES) return false;
	return new DataView(buffer).getUint32(0, true) === LOCAL_HEADER;
}

/**
 * The files whose paths are wanted. Throws if the zip is damaged or encrypted.
 * @param {ArrayBuffer} buffer
 * @param {(path: string) => boolean} isWanted
 * @returns {Promise<{path: string, bytes: Uint8Array}[]>}
 */
export async function unzipped(buffer, isWanted) {
	const view = new DataView(buffer);
	/** @param {number} at */
	const short = (at) => view.getUint16(at, true);
	/** @param {number} at */
	const long = (at) => view.getUint32(at, true);

	let end = buffer.byteLength - END_RECORD_BYTES;
	while (long(end) !== END_RECORD) end--;

	const files = [];
	let at = long(end + 16);
	while (long(at) === CENTRAL_HEADER) {
		const name = new Uint8Array(buffer, at + CENTRAL_HEADER_BYTES, short(at + 28));
		const path = new TextDecoder().decode(name);
		if (isWanted(path)) {
			const local = long(at + 42);
			const start = local + LOCAL_HEADER_BYTES + short(local + 26) + short(local + 28);
			let bytes = new Uint8Array(buffer, start, long(at + 20));
			if (short(at + 10) !== STORED) {
				bytes = new Uint8Array(await inflated(bytes, "deflate-raw", MOST_FILE_BYTES));
			}
			if (crc32(bytes) >>> 0 !== long(at + 16)) throw new Error(`${path} is damaged`);
			files.push({ path, bytes });
		}
		at += CENTRAL_HEADER_BYTES + name.length + short(at + 30) + short(at + 32);
	}
	return files;
}
