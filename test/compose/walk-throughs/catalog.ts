// The tests of the manual's numbered walk-throughs of the console. scripts/test/walk-throughs.test.ts fails if one is missing.
import { addNode } from "./add-node.ts";
import { experiment } from "./experiment.ts";
import { firstDrill } from "./first-drill.ts";
import { gameDay } from "./game-day.ts";
import type { WalkThrough } from "./walk-through.ts";

export const walkThroughs: readonly WalkThrough[] = [firstDrill, gameDay, experiment, addNode];
