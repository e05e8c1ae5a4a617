/** `pnpm sim`: searches for seeds that break a rule, or repeats one seed. */
import { readArguments } from "./arguments.ts";
import { simLife } from "./life.ts";
import { simMesh } from "./mesh.ts";
import { clusterSimulation } from "./cluster.ts";
import { keysSimulation } from "./keys.ts";
import { peopleSimulation } from "./people.ts";
import { pruneSimulation } from "./prune.ts";
import { raftSimulation } from "./raft.ts";
import { runSimulation } from "./simulation.ts";

const HELP = `Usage: pnpm sim [life | prune | people | keys | raft | cluster] [options]

Searches simulated networks for bugs: replicated stores by default, a team's life through the API (life),
checkpoints and erasures (prune), devices and thieves (people), encrypted stores (keys), Raft members (raft), or whole cluster servers (cluster).

  --seeds N       try N seeds (default: 100)
  --start S       first seed: a number or a commit hash (default: 1)
  --seconds N     start new seeds for N seconds
  --jobs N        run N seeds at a time (default: one per core)
  --keep          continue after a failure, and list all failures at the end
  --no-record     do not save a failing plan in regressions.json

  --seed S        repeat one seed; if it fails, print the shortest plan that fails
  --timeline      with --seed or --large: print all events

Replicated stores and life:
  --rows          stores of rows instead of keys and logs

Life only:
  --encrypted     an encrypted team with a keeper

Replicated stores only:
  --machines N    simulate N machines (2 to 50; default: random)
  --churn         short plans in which roles change, members leave and stores are archived
  --large         one run with 25 machines, 10,000 writes, three partitions and 5 % packet loss`;

const args = process.argv.slice(2);

try {
  if (args.includes("--help")) console.log(HELP);
  else process.exitCode = (await simulated(args)) ? 0 : 1;
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 2;
}

function simulated([kind, ...rest]: readonly string[]): Promise<boolean> {
  switch (kind) {
    case "life":
      return simLife(rest);
    case "prune":
      return runSimulation(pruneSimulation, readArguments(rest));
    case "keys":
      return runSimulation(keysSimulation, readArguments(rest));
    case "people":
      return runSimulation(peopleSimulation, readArguments(rest));
    case "raft":
      return runSimulation(raftSimulation, readArguments(rest));
    case "cluster":
      return runSimulation(clusterSimulation, readArguments(rest));
    default:
      return simMesh(args);
  }
}
