// Vectors for tests and measurements of searches. How well a graph does depends on the vectors, so there are two kinds.
import type { Random } from "@azimuth/foundation/random.ts";

export type RandomVector = () => Float32Array;

/** Uniformly random vectors: all are about equally far from each other, the worst case for any index. */
export function uniformVectors(random: Random, dimensions: number): RandomVector {
  return () => new Float32Array(dimensions).map(() => 2 * random.next() - 1);
}

/** A stand-in for embeddings: each is one of 200 topics, with some of two others, and noise in every dimension. */
export function topicalVectors(random: Random, dimensions: number): RandomVector {
  const noise = uniformVectors(random, dimensions);
  const topics = Array.from({ length: 200 }, noise);
  return () => {
    const [main, second, third] = [random.pick(topics), random.pick(topics), random.pick(topics)];
    const [more, less] = [random.next(), random.next() / 2];
    return noise().map((each, at) => main[at]! + more * second[at]! + less * third[at]! + each / 2);
  };
}
