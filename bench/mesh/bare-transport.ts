/**
 * One side of a transfer over the transport alone, in its own process. Without arguments it listens and prints its key
 * and address. With those and a size, it pulls that many bytes and prints the milliseconds. Both print their processor time last.
 */
import { fromHex, systemRandom, toHex, type PubKey } from "@lattice/model";
import { openLibp2pTransport, type Channel } from "@lattice/net";

const PROTOCOL = "/bench/bare/1";
const FRAME_BYTES = 128 << 10;

const [key, address, size] = process.argv.slice(2);
const transport = await openLibp2pTransport({
  seed: systemRandom.bytes(32),
  listen: [{ host: "127.0.0.1" }],
  dialsQuic: true,
});
const before = process.cpuUsage();
if (key === undefined) {
  transport.handle(PROTOCOL, (channel) => void send(channel).catch(() => undefined));
  console.log(toHex(transport.self), transport.addresses().join(","));
  process.stdin.resume().on("end", () => process.stdout.write(`${cpuMs()}\n`, () => process.exit()));
} else {
  const channel = await transport.open(fromHex(key) as PubKey, PROTOCOL, { addresses: address!.split(",") });
  const startMs = performance.now();
  await channel.send(Uint8Array.of(1));
  let left = Number(size);
  for await (const frame of channel.frames) if ((left -= frame.length) <= 0) break;
  console.log(`${performance.now() - startMs} ${cpuMs()}`);
  process.exit(left <= 0 ? 0 : 1);
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

async function send(channel: Channel): Promise<void> {
  const frame = systemRandom.bytes(FRAME_BYTES);
  for (;;) await channel.send(frame);
}
