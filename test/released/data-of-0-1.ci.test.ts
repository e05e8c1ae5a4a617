import { itGoesOnInCluster } from "./later-in-cluster.ts";
import { itGoesOnInMesh } from "./later-in-mesh.ts";

itGoesOnInMesh({
  release: "0.1",
  root: "notes",
  owner: "ada",
  data: "notes",
  reads: [
    ["notes", "get bulk/3000", /^value-3000-äöü$/],
    ["notes", "get color", /^blue$/],
    ["journal", "count", /^3$/],
  ],
});

itGoesOnInCluster("0.1", { revision: 42 });
