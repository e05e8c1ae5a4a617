/** Builds both components as for a browser, and prints the script. It defines `mounts`, with a function for each framework. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build, type PluginBuild } from "esbuild";
import { compile } from "svelte/compiler";
import { compileScript, parse } from "vue/compiler-sfc";

const MAIN = `
  import { tick } from "svelte";
  import { createClassComponent } from "svelte/legacy";
  import { h, nextTick, render } from "vue";
  import SvelteList from "./todo-list.svelte";
  import VueList from "./todo-list.vue";

  window.mounts = {
    svelte(target, team) {
      const list = createClassComponent({ component: SvelteList, target, props: { team } });
      return { showDone: () => list.$set({ isDone: true }), rendered: tick, unmount: () => list.$destroy() };
    },
    vue(target, team) {
      const show = (isDone) => render(h(VueList, { team, isDone }), target);
      show(false);
      return { showDone: () => show(true), rendered: nextTick, unmount: () => render(null, target) };
    },
  };`;

function setup(plugin: PluginBuild): void {
  plugin.onLoad({ filter: /\.svelte$/ }, ({ path }) => ({
    contents: compile(readFileSync(path, "utf8"), {}).js.code,
  }));
  plugin.onLoad({ filter: /\.vue$/ }, ({ path }) => {
    const { descriptor } = parse(readFileSync(path, "utf8"));
    return { contents: compileScript(descriptor, { id: "list", inlineTemplate: true }).content };
  });
}

const { outputFiles } = await build({
  stdin: { contents: MAIN, resolveDir: join(import.meta.dirname, "../src") },
  plugins: [{ name: "components", setup }],
  define: { "process.env.NODE_ENV": '"production"' },
  bundle: true,
  write: false,
});
process.stdout.write(outputFiles[0]!.text);
