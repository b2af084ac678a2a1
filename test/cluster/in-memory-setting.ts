// Imported before a test file, so that its cluster is a single process with its data in memory (cluster-mode.ts).
process.env["AZIMUTH_TEST_CLUSTER"] = "in-memory";
