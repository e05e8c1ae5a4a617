import { itGoesOnInCluster } from "./later-in-cluster.ts";
import { itGoesOnInMesh, itOpensInMesh, type OldTeam } from "./later-in-mesh.ts";

const team: OldTeam = {
  release: "0.3",
  root: "team",
  owner: "laptop",
  data: "tables",
  hasRows: true,
  hasExport: true,
  hasKeeper: true,
  file: ["team", "09f143a886696ba3"],
  reads: [
    ["team", "list", /kept +by cara\nlater +new key\nplan +secret/],
    ["tables", "list issues", /a1 .*4 +first [^]*a2 .*7 +second /],
    ["journal", "count", /^1$/],
  ],
};

itOpensInMesh(team);
itGoesOnInMesh({ ...team, updatedTo: "0.6", hasExport: false });

itGoesOnInCluster("0.3", { revision: 2 });
