// The suite that every JavaScript runner runs. The conformance test adds the lines that import the runner's functions.
const { read } = require("./store.cjs");

describe("orders", () => {
  before(() => read("fixture"));
  beforeEach(() => read("fixture"));
  afterEach(() => read("fixture"));
  after(() => read("fixture"));

  it("fails", async () => {
    await read("fails");
    throw new Error("wrong total");
  });
  it("passes", async () => {
    await read("passes"); // caller
  });
  for (const label of ["first", "second"]) it("twin", () => read(label));
  it.skip("skipped", () => read("skipped"));
});

describe("setup", () => {
  before(() => Promise.reject(new Error("broken hook")));
  it("unprepared", () => {});
});

describe("teardown", () => {
  after(() => Promise.reject(new Error("broken hook")));
  it("untidy", () => {});
});
