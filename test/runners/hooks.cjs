// A user's suite with a setup file, hooks of its own and concurrent tests, for any of the three runners. All tests pass.
const assert = require("node:assert/strict");
const { DynamoDB } = require("@aws-sdk/client-dynamodb");
const { tableNamed } = require("./suite.cjs");

const itemOf = (S) => ({ id: { S } });

exports.declareSetup = ({ beforeAll }, useAzimuth) => {
  const db = new DynamoDB(useAzimuth({ partitionsPerTable: 2 }).clientOptions);
  beforeAll(() => db.createTable(tableNamed("Shared")));
};

/** `concurrently` declares tests that run at the same time, from their bodies by name. */
exports.declareTests = ({ describe, test, beforeEach, afterEach, concurrently }, useAzimuth) => {
  const azimuth = useAzimuth();
  const db = new DynamoDB(azimuth.clientOptions);
  const put = (id) => db.putItem({ TableName: "Shared", Item: itemOf(id) });
  const has = async (id) => "id" in ((await db.getItem({ TableName: "Shared", Key: itemOf(id) })).Item ?? {});

  // The hooks are in the block of useAzimuth(), where their order is a problem. Concurrent tests share one table.
  let running = 0;
  let created;
  beforeEach(async () => {
    if (running++ === 0) created = db.createTable(tableNamed("Own"));
    await created;
  });
  afterEach(async () => {
    if (--running === 0) await db.deleteTable({ TableName: "Own" });
  });

  describe("sequential tests", () => {
    for (const name of ["the first", "the second"]) {
      test(`${name} has the tables of the setup file and of its hook, and no item`, async () => {
        assert.equal((await db.listTables({})).TableNames.join(), "Own,Shared");
        assert.equal(await has("sequential"), false);
        await put("sequential");
        assert.equal((await azimuth.requests("PutItem")).length, 1);
      });
    }
  });

  const [written, lastBegun] = [signal(), signal()];
  // Only two run at a time, so the last begins when the short one and its hooks have ended.
  concurrently({
    async "a long test keeps its item while another one ends"() {
      await put("long").finally(written.resolve);
      await lastBegun.promise;
      assert.equal(await has("long"), true);
    },
    async "a short test is refused a fault"() {
      await written.promise;
      await assert.rejects(azimuth.throttle("Scan"), /must not run concurrently/);
    },
    async "the last test begins"() {
      lastBegun.resolve();
    },
  });
};

function signal() {
  let resolve;
  return { promise: new Promise((done) => (resolve = done)), resolve };
}
