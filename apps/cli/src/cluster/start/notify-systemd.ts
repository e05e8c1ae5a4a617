/**
 * Tells systemd that a service of `Type=notify` is ready. Node has no datagrams on Unix sockets, and systemd ignores
 * messages from child processes, so this calls the C library.
 */
import { closeSync } from "node:fs";
import { endianness } from "node:os";
import { errno, load } from "koffi";

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const MSG_DONTWAIT = 0x40;
const FAMILY_BYTES = 2;

/** `path` is the value of NOTIFY_SOCKET. Throws if the message cannot be sent. */
export function notifySystemd(path: string): void {
  const library = load(null);
  const socket = library.func("int socket(int domain, int type, int protocol)");
  const sendTo = library.func(
    "long sendto(int fd, const void *data, size_t bytes, int flags, const void *address, uint32_t addressBytes)",
  );
  const message = Buffer.from("READY=1");
  const address = addressOf(path);
  const fd = socket(AF_UNIX, SOCK_DGRAM, 0) as number;
  if (fd < 0) throw new Error(`error ${errno()}`);
  try {
    const sent = sendTo(fd, message, message.length, MSG_DONTWAIT, address, address.length) as number;
    if (sent < 0) throw new Error(`error ${errno()}`);
  } finally {
    closeSync(fd);
  }
}

/** A `sockaddr_un`. A leading @ stands for the abstract namespace. */
function addressOf(path: string): Buffer {
  const family = Buffer.alloc(FAMILY_BYTES);
  family[endianness() === "LE" ? 0 : 1] = AF_UNIX;
  return Buffer.concat([family, Buffer.from(path.replace(/^@/, "\0"))]);
}
