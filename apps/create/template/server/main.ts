/** Runs the endpoints of `sign-up.ts` behind your reverse proxy: `npm run server KEEPER_DIRECTORY [PORT]`. */
import { createServer } from "node:http";
import { keeperAddress } from "@lattice/runtime/keeper";
import { signUp } from "./sign-up.ts";

const [keeperDirectory, port = "8787"] = process.argv.slice(2);
try {
  if (!keeperDirectory) throw new Error("give the directory with the keeper's keeper.json and token.key");
  keeperAddress(keeperDirectory);
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exit(1);
}

const answer = signUp({ keeperDirectory });
createServer((request, response) => answer(request, response, () => response.writeHead(404).end())).listen(
  Number(port),
  "127.0.0.1",
  () => console.log(`listening on 127.0.0.1:${port}`),
);
