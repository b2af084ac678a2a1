// Confines an object store to a process scope (process-scope.ts), for services that share a process. No
// result arrives while the service is paused or after it has ended, so its imports, exports and uploads stand still. At
// its end, downloads are closed, and uploads that still need content are abandoned.
import { ScopeEnded, settleWithin, type ProcessScope } from "@azimuth/foundation/scope/process-scope.ts";
import type { ObjectStore } from "./object-store.ts";

export function storeWithin(scope: ProcessScope, store: ObjectStore): ObjectStore {
  return {
    put(key, content, encryption) {
      const confined = content instanceof Uint8Array ? content : failAtEnd(scope, content);
      return settleWithin(scope, store.put(key, confined, encryption));
    },
    async get(key) {
      const content = await settleWithin(scope, store.get(key));
      return content && iterateWithin(scope, content);
    },
    list: (prefix) => iterateWithin(scope, store.list(prefix)),
    delete: (key) => settleWithin(scope, store.delete(key)),
  };
}

async function* iterateWithin<Value>(scope: ProcessScope, values: AsyncIterable<Value>): AsyncGenerator<Value> {
  const iterator = values[Symbol.asyncIterator]();
  const unsubscribe = scope.onEnd(() => void iterator.return?.().catch(() => undefined));
  try {
    for (;;) {
      const next = await settleWithin(scope, iterator.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    unsubscribe();
    await iterator.return?.();
  }
}

/** Passes on content that the process produces, and throws when the process ends, so that the store stops waiting. */
async function* failAtEnd(scope: ProcessScope, content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const iterator = content[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
        const unsubscribe = scope.onEnd(() => reject(new ScopeEnded("the process that wrote this object has ended")));
        iterator.next().finally(unsubscribe).then(resolve, reject);
      });
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    // The producer of an ended process never continues, so this is not awaited.
    void iterator.return?.().catch(() => undefined);
  }
}
