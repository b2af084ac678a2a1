// Lets a command shut down gracefully when it is interrupted. One Ctrl-C arrives from the terminal, from npm and from
// the script that launched this process, so all signals within a second count as one. A later signal ends the process
// immediately.
const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const onceWithinMs = 1_000;

/** Returns a function that removes the signal handlers. */
export function onInterrupt(end: () => void): () => void {
  let first: number | undefined;
  const stop = (): void => {
    for (const signal of signals) process.off(signal, handle);
  };
  const handle = (signal: NodeJS.Signals): void => {
    const now = performance.now();
    if (first === undefined) {
      first = now;
      end();
    } else if (now - first > onceWithinMs) {
      stop();
      process.kill(process.pid, signal);
    }
  };
  for (const signal of signals) process.on(signal, handle);
  return stop;
}
