// What a storage node gives the partitions of vector indexes: one in-memory cache for all their vectors, and a count of
// their searches, by which an operator sees whether results are exact and whether the cache is large enough.
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import type { VectorDeps } from "@azimuth/partition/deps.ts";
import { exactVectorsMax, vectorBytesMax } from "@azimuth/partition/limits.ts";
import { VectorMemory } from "@azimuth/partition/vectors/vector-memory.ts";

export function createVectorDeps(metrics: Metrics): VectorDeps {
  const searches = metrics.counter("azimuth_vector_searches_total", "Searches of vector indexes' partitions", ["way"]);
  return {
    memory: new VectorMemory(vectorBytesMax),
    exactVectorsMax,
    searched: (way) => searches.labels({ way }).increment(),
  };
}
