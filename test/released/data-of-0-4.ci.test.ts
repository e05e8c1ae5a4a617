import { itGoesOnInCluster } from "./later-in-cluster.ts";
import { itIsMigratedInMesh, itOpensInMesh } from "./later-in-mesh.ts";

const account = { release: "0.4", owner: "laptop", hasKeeper: true } as const;

itIsMigratedInMesh({
  ...account,
  root: "flat",
  data: "team-data",
  file: ["team-data", "2f55905fcbc667f9"],
  reads: [["team-data", "list", /kept +by cara\nlater +new key\nplan +secret/]],
});

itOpensInMesh({
  ...account,
  root: "tracker",
  data: "app-tables",
  hasRows: true,
  hasExport: true,
  reads: [
    ["app-tables", "list issues", /a1 .*4 +first [^]*a2 .*7 +second /],
    ["app-tables", "list costs@author amount=60", / ben/],
  ],
});

itGoesOnInCluster("0.4", { revision: 2 });
