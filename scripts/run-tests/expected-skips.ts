// The reasons for which a test may be skipped even under --no-skip. Each is a property of the machine, or a test that
// is optional. A missing browser, Python, Helm or other tool that .ci/run installs is never one of them.

export const expectedSkips: ReadonlySet<string> = new Set([
  "AZIMUTH_WEED does not name the program weed",
  "PowerShell is not installed",
  "only Linux's superuser can become another user",
  "only root may mount a small disk",
  "this machine has no IPv6",
  "this machine has only loopback",
]);
