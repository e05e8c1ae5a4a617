// Loaded before every script (`node --import`). Plain JavaScript, so that old versions of Node can read it.
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (major < 24 || (major === 24 && minor < 4)) {
  console.error(
    `error: on this system, a checkout needs Node 24.4 or newer, and this is Node ${process.versions.node}: install a newer one`,
  );
  process.exit(1);
}
