/** A reporter of vitest that prints a line as each file ends, for run-tests.ts. The time includes imports and hooks. */
import type { Reporter, TestModule } from "vitest/node";

// oxlint-disable-next-line import/no-default-export -- Vitest loads a reporter's default export.
export default class FileReporter implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    const { collectDuration, duration } = file.diagnostic();
    const seconds = ((collectDuration + duration) / 1000).toFixed(1);
    const [test] = file.children.allTests("failed");
    const [error] = test?.result().errors ?? file.errors();
    const reason = error ? ` > ${test?.name ?? "outside of tests"}: ${oneLine(error.message)}` : "";
    console.log(`\nfile ${file.state()} in ${seconds} s: ${file.relativeModuleId}${reason}`);
  }
}

/** The cause often follows the first line, as the output of a command does. */
function oneLine(message: string): string {
  return message.replaceAll(/\s+/g, " ").slice(0, 1_000);
}
