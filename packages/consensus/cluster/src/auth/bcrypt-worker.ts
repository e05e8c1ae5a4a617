/** The thread that computes bcrypt. It answers in the order of the requests. */
import { parentPort } from "node:worker_threads";
import { compareSync, hashSync } from "bcryptjs";
import type { BcryptRequest } from "./bcrypt.ts";

const port = parentPort!;
port.on("message", (request: BcryptRequest) => {
  const { password } = request;
  port.postMessage(
    "cost" in request ? hashSync(password, request.cost) : compareSync(password, request.hash),
  );
});
