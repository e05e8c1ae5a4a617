/** A DNS server for a sealed network. It reads the IPv4 address of each name from a file of that name in a directory. */
import { createSocket } from "node:dgram";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const [directory = ""] = process.argv.slice(2);
const HEADER_BYTES = 12;
const TYPE_A = 1;
const NO_SUCH_NAME = 3;

const socket = createSocket("udp4", (query, { address, port }) => socket.send(answer(query), port, address));
socket.bind(53, () => console.log("ready"));

function answer(query: Buffer): Buffer {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (; query[at] !== 0; at += 1 + query[at]!)
    labels.push(query.toString("ascii", at + 1, at + 1 + query[at]!));
  const file = join(directory, labels.join("."));
  const isKnown = existsSync(file);
  const hasRecord = isKnown && query.readUInt16BE(at + 1) === TYPE_A;
  const header = [
    query[0]!,
    query[1]!,
    0x85,
    isKnown ? 0x80 : 0x80 | NO_SUCH_NAME,
    0,
    1,
    0,
    Number(hasRecord),
    0,
    0,
    0,
    0,
  ];
  // The record points to the name of the question, and has no time to live.
  const record = hasRecord
    ? [
        0xc0,
        HEADER_BYTES,
        0,
        TYPE_A,
        0,
        1,
        0,
        0,
        0,
        0,
        0,
        4,
        ...readFileSync(file, "utf8").split(".").map(Number),
      ]
    : [];
  return Buffer.from([...header, ...query.subarray(HEADER_BYTES, at + 5), ...record]);
}
