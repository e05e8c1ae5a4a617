/** Compiles the programs in Swift and Kotlin against the packed package, as its users would. */
import { cpSync, mkdirSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Command } from "../../docs/running-program.ts";
import { packed } from "../../platforms/packed.ts";
import { outputOf } from "../../platforms/run-to-end.ts";

/** `Member` is in `programs`, and `Todos` is the example. */
export type Programs = Readonly<Record<"Member" | "Todos", Command>>;

const SOURCES = {
  Member: join(import.meta.dirname, "../../bindings/programs/Member"),
  Todos: join(import.meta.dirname, "../../../packages/bindings/examples/Todos"),
};
const JARS = ["okhttp", "okio", "json-android", "sqlite-jdbc"].map((name) => `/usr/share/java/${name}.jar`);

export async function unpack(cwd: string): Promise<void> {
  await outputOf(["tar", "xzf", ...(await packed(cwd, ["bindings"]))], { cwd });
}

export async function compileSwift(folder: string): Promise<Programs> {
  const cwd = join(folder, "programs");
  cpSync(join(import.meta.dirname, "../../bindings/programs/Package.swift"), join(cwd, "Package.swift"));
  for (const [name, source] of Object.entries(SOURCES))
    cpSync(`${source}.swift`, join(cwd, "Sources", name, "main.swift"));
  await outputOf(["with-swift", "swift-build", "-c", "release"], { cwd });
  // An app on iOS has no JIT.
  const command = (name: string): Command => [
    "with-swift",
    "env",
    "JSC_useJIT=0",
    join(cwd, ".build/release", name),
  ];
  return { Member: command("Member"), Todos: command("Todos") };
}

export async function compileKotlin(folder: string): Promise<Programs> {
  const cwd = join(folder, "kotlin");
  const library = join(folder, "package/dist/kotlin");
  mkdirSync(cwd);
  await outputOf(
    [
      "env",
      "CC=cc -DCHECK_LEAKS",
      "sh",
      join(library, "build.sh"),
      await homeOf("qjsc"),
      join(await homeOf("javac"), "include"),
    ],
    { cwd },
  );
  const kotlin = join(await homeOf("kotlinc"), "lib");
  const path = [
    ...JARS,
    join(kotlin, "kotlin-stdlib.jar"),
    join(kotlin, "kotlinx-coroutines-core-jvm.jar"),
    cwd,
  ].join(":");
  const sources = Object.values(SOURCES).map((source) => `${source}.kt`);
  await outputOf(["kotlinc", "-Werror", "-cp", path, "-d", cwd, join(library, "src"), ...sources], { cwd });
  const libraries = `-Djava.library.path=${cwd}:/usr/lib/x86_64-linux-gnu/jni`;
  const command = (name: string): Command => [
    "java",
    "-Dfile.encoding=UTF-8",
    libraries,
    "-cp",
    path,
    `${name}Kt`,
  ];
  return { Member: command("Member"), Todos: command("Todos") };
}

/** Returns what `readelf` says of the library. The compiler is Clang, as in Android's NDK, but with the C library of Linux. */
export async function compileForArm(cwd: string): Promise<string> {
  const sources = join(await homeOf("qjsc"), "../quickjs");
  const build = ["sh", "package/dist/kotlin/build.sh", sources, join(await homeOf("javac"), "include")];
  await outputOf(["env", "CC=clang --target=aarch64-linux-gnu -fuse-ld=lld", ...build], { cwd });
  return await outputOf(["readelf", "-hlW", "--dyn-syms", "liblattice.so"], { cwd });
}

async function homeOf(program: string): Promise<string> {
  return dirname(dirname(realpathSync(await outputOf(["which", program], { cwd: "." }))));
}
