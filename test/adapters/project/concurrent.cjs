// Two tests that each make their request while the other one runs.
const { read } = require("./store.cjs");

let release;
let waiting = 0;
const together = new Promise((resolve) => (release = resolve));

concurrently((test) => {
  for (const label of ["left", "right"]) {
    test(label, async () => {
      if (++waiting === 2) release();
      await together;
      await read(label);
    });
  }
});
