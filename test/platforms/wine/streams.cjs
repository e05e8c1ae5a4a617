// Under Wine, Node can read and write a pipe of Linux, but cannot open it as a socket.
const { createReadStream, writeSync } = process.getBuiltinModule("node:fs");
const { Writable } = process.getBuiltinModule("node:stream");

for (const [fd, name] of ["stdin", "stdout", "stderr"].entries()) {
  const usual = Object.getOwnPropertyDescriptor(process, name);
  const write = (bytes, _encoding, done) => {
    for (let at = 0; at < bytes.length;) at += writeSync(fd, bytes, at);
    done();
  };
  let stream;
  const open = () => {
    try {
      return usual.get();
    } catch {
      return fd === 0 ? createReadStream("", { fd, autoClose: false }) : new Writable({ write });
    }
  };
  Object.defineProperty(process, name, { get: () => (stream ??= open()), configurable: true });
}
