// Loaded before every script (`node --import`). Plain JavaScript, so that old versions of Node can read it.
const [major = 0] = process.versions.node.split(".").map(Number);
if (major < 24) {
  console.error(
    `This checkout needs Node 24, and this is Node ${process.versions.node}. Run it through pnpm, which brings Node 24 ` +
      "along on Linux (npx -y pnpm@12.21.0 start), or install Node 24.",
  );
  process.exit(1);
}
