// @ts-check
// The protocol between the grader and a program: one request on each line of input, and one reply for each.
import { createInterface } from "node:readline";

/**
 * Passes the words of each request to the handler that its first word names. An exception becomes "error".
 * @param {Record<string, (...words: string[]) => Promise<string>>} handlers
 */
export async function serve(handlers) {
  process.stdout.write("ready\n");
  for await (const line of createInterface({ input: process.stdin })) {
    const [name = "", ...words] = line.split(" ");
    const reply = await handlers[name]?.(...words).catch((error) => {
      process.stderr.write(`${error.name}: ${error.message}\n`);
      return `error ${error.name}`;
    });
    process.stdout.write(`reply ${reply ?? `error no handler for ${name}`}\n`);
  }
}
