// The modules of one run. The script, the file of its check and the modules in `shared` exist once. Each client has a
// copy of all others from its start to its crash, as an instance of an application has. Outside its clients the script
// uses one more copy, whose timers end when the load begins, so that it is no further instance.
import { AsyncLocalStorage } from "node:async_hooks";
import Module, { createRequire } from "node:module";
import { dirname, matchesGlob, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { ScriptError } from "../script-errors.ts";
import type { Caller, ClientLife, ScriptLog } from "../script-log.ts";
import type { RepeatCheck, ScriptModules } from "../script-runner.ts";
import type { LoadScript } from "../script-types.ts";
import { HiddenState } from "./hidden-state.ts";
import { separateGlobals } from "./real-client-globals.ts";
import { evaluatedNow, ModuleCopy, nativeExports, requireAt } from "./real-module-copy.ts";
import type { Exports, ModuleEnvironment } from "./real-module-copy.ts";
import { fileAt, ModuleFiles, sdkPackages, type ModuleFile } from "./real-module-files.ts";
import { ownFileOf, ScriptImports, unwrapped } from "./script-imports.ts";

/** The modules of one client, and the global variables that they have created. */
interface Instance {
  readonly copyById: Map<string, ModuleCopy>;
  readonly globals: Map<object, object>;
  readonly environment: ModuleEnvironment;
}

/** Calls `load`, which loads a module of this path into the process itself, and returns its result. */
export type LoadNative = (path: string, load: () => unknown) => unknown;

const nodeRequire = createRequire(import.meta.url);
const filesByScript = new Map<string, ModuleFiles>();
const nativeByPath = new Map<string, Exports>();
let ownSdk: Readonly<Record<string, unknown>> = {};
let active: RunModules | undefined;
/** The instance in which code is repeated after the check. */
const chosen = new AsyncLocalStorage<Instance>();

/** Call it after the globals have been replaced, because libraries keep references to them. */
export async function prepareModules(scriptPath: string, loadNative: LoadNative = (_, load) => load()) {
  if (filesByScript.size === 0) replaceGlobals();
  const files = filesByScript.getOrInsertComputed(scriptPath, (path) => new ModuleFiles(path));
  const find = (name: string): ModuleFile => files.find(name, scriptPath, "require");
  if (sdkPackages.some((name) => find(name).path === name)) ({ ownSdk } = await import("./own-sdk.ts"));
  const linkNative = ({ path }: ModuleFile): Exports =>
    nativeByPath.getOrInsertComputed(path, () =>
      nativeExports(loadNative(path, () => ownSdk[path] ?? nodeRequire(path))),
    );
  return {
    /** Returns a package of the AWS SDK as the script would import it. */
    requireSdk: (name: string): unknown => linkNative(find(name)).required(),
    /** Returns the modules of a new run, which replace those of the previous one. */
    open: (log: ScriptLog, shared: readonly string[] = []): ScriptModules =>
      (active = new RunModules({ files, linkNative, log, scriptPath, shared })),
  };
}

/** Lets go of the last run's modules. */
export function closeModules(): void {
  active = undefined;
}

interface RunOptions {
  readonly files: ModuleFiles;
  readonly log: ScriptLog;
  readonly scriptPath: string;
  /** The names of packages, and patterns of paths from the script's folder. */
  readonly shared: readonly string[];
  linkNative(file: ModuleFile): Exports;
}

class RunModules implements ScriptModules {
  readonly #options: RunOptions;
  readonly #current: AsyncLocalStorage<Caller>;
  readonly #imports: ScriptImports<Instance>;
  readonly #hiddenState: HiddenState<Instance>;
  /** The owner of the timers and calls that the script's own copy begins while it is evaluated. */
  readonly #ownLife: ClientLife = { index: -1, zone: "", isDead: false };
  readonly #own: Instance;
  readonly #instanceByLife = new Map<ClientLife, Instance>();
  /** The environment of the script and of the user's other shared files. */
  readonly #ofScript: ModuleEnvironment;
  readonly #isSharedByFile = new Map<ModuleFile, boolean>();
  /** The modules that the script has imported while it was loaded. Each client begins with them. */
  readonly #imported = new Set<ModuleFile>();
  readonly #copiedFiles = new Set<string>();
  /** The file that defines the check, if that is not the script. */
  #fileOfCheck: string | undefined;
  #isLoaded = false;
  #hasReadGlobal = false;

  constructor(options: RunOptions) {
    const { files, log } = options;
    this.#options = options;
    this.#current = log.current;
    this.#own = this.#newInstance();
    this.#ofScript = {
      files,
      link: (file) => this.#linkCommon(file) ?? this.#linkToCaller(file),
      forget: (id) => void this.instance.copyById.delete(id),
    };
    this.#hiddenState = new HiddenState({
      repeat: (work, limitMs) => log.repeat(work, limitMs),
      using: (instance, work) => chosen.run(instance, work),
    });
    this.#imports = new ScriptImports({
      instance: () => this.instance,
      isInClient: () => this.instance !== this.#own,
      countAttempts: () => log.attemptsOfScript,
      hiddenState: this.#hiddenState,
      isRepeating: () => log.isInRepetition,
    });
  }

  /** The instance whose code is running. */
  get instance(): Instance {
    const life = this.#current.getStore()?.life;
    return (life ? this.#instanceByLife.get(life) : chosen.getStore()) ?? this.#own;
  }

  get added(): Map<object, object> {
    return this.instance.globals;
  }

  /** Whether the running code belongs to a client, or to the evaluation of the script's own copy. */
  get isInInstance(): boolean {
    return this.#current.getStore() !== undefined;
  }

  noteGlobal(owner: object, key: string | symbol): void {
    if (!this.#ownLife.isDead || this.isInInstance) return;
    this.#hasReadGlobal = true;
    // Libraries keep their caches under symbols.
    if (typeof key === "symbol" || this.#copiedFiles.size === 0) return;
    const resolve = (): unknown => Reflect.get(this.added.get(owner) ?? {}, key);
    this.#imports.noteGlobal({ resolve, label: `the global variable ${key}`, file: this.copiedFiles.join(", ") });
  }

  get notes(): readonly string[] {
    return this.#hiddenState.notes;
  }

  get copiedFiles(): readonly string[] {
    return [...this.#copiedFiles];
  }

  async importScript(): Promise<Partial<LoadScript>> {
    const script = await this.#evaluateScript();
    this.#fileOfCheck = ownFileOf(script.check);
    if (this.#fileOfCheck === undefined) return script;
    // The check would see none of the clients' copies of its variables, so the script is loaded again with one copy.
    for (const known of [this.#own.copyById, this.#isSharedByFile, this.#imported]) known.clear();
    this.#imports.forgetChanges();
    return this.#evaluateScript();
  }

  async #evaluateScript(): Promise<Partial<LoadScript>> {
    const script = this.#ofScript.link(fileAt(this.#options.scriptPath));
    this.#isLoaded = false;
    await script.evaluate();
    this.#isLoaded = true;
    const read = (name: string): unknown => script.read(name, true);
    const main = read("default") as { readonly default?: unknown } | undefined;
    const names = ["setup", "arrivals", "check"].map((name) => [name, read(name) ?? Reflect.get(Object(main), name)]);
    return { default: typeof main === "function" ? main : main?.default, ...Object.fromEntries(names) };
  }

  async startClient(life: ClientLife): Promise<void> {
    const instance = this.#newInstance();
    this.#instanceByLife.set(life, instance);
    await Promise.all([...this.#imported].flatMap((file) => this.#copyIn(instance, file).evaluate() ?? []));
    await this.#imports.repeatChanges();
  }

  beginLoad(): void {
    this.#ownLife.isDead = true;
    this.#imports.beginLoad();
  }

  async findBug(passes?: RepeatCheck): Promise<ScriptError | undefined> {
    const files = [...this.#isSharedByFile.keys()];
    const unused = this.#options.shared.find((entry) => !files.some(this.#matches(entry)));
    if (unused !== undefined) {
      return new ScriptError(`"shared" has ${unused}, but the run imported no such package or file beside the script`);
    }
    const name = await this.#hiddenState.findUse([...this.#instanceByLife.values()], passes === undefined);
    if (name !== undefined) {
      return new ScriptError(
        `the script reads ${name.label} outside its clients, but each client has its own copy of ${name.file}, in ` +
          `which the result differs; if the clients must share that file, add "shared: [${name.file}]" to the load`,
      );
    }
    const { usedFiles } = this.#hiddenState;
    if (passes === undefined || (usedFiles.size === 0 && !this.#hasReadGlobal)) return undefined;
    const running = [...this.#instanceByLife].flatMap(([{ isDead }, instance]) => (isDead ? [] : [instance]));
    const outcome = await this.#hiddenState.repeatCheck(running, passes);
    if (outcome === "passed") return undefined;
    if (outcome === "unknown") {
      const file = await this.#hiddenState.findUnprovenFile([...this.#instanceByLife.values()]);
      if (file === undefined) return undefined;
      return new ScriptError(
        `the script's check uses its own copy of ${file}, and cannot be repeated with those of the clients; let it ` +
          `read DynamoDB without that file, or add "shared: [${file}]" to the load if the clients may share it`,
      );
    }
    const names = [...(usedFiles.size > 0 ? usedFiles : this.#copiedFiles)].join(", ");
    return new ScriptError(
      `the script's check passes with its own copy of ${names}, but fails with that of a client; let it read ` +
        'DynamoDB without a cache, or list the file whose state the clients must share in "shared"',
    );
  }

  #newInstance(): Instance {
    const copyById = new Map<string, ModuleCopy>();
    const instance: Instance = {
      copyById,
      globals: new Map(),
      environment: {
        files: this.#options.files,
        link: (file) => this.#linkCommon(file) ?? this.#copyIn(instance, file),
        forget: (id) => void copyById.delete(id),
      },
    };
    return instance;
  }

  #copyIn(instance: Instance, file: ModuleFile, environment = instance.environment): ModuleCopy {
    const known = instance.copyById.get(file.id);
    if (known !== undefined) return known;
    if (file.origin === "own" && instance !== this.#own) this.#copiedFiles.add(this.#shown(file));
    return instance.copyById.getOrInsert(file.id, new ModuleCopy(file, environment));
  }

  /** Returns a module that exists only once, and undefined for any other. */
  #linkCommon(file: ModuleFile): Exports | undefined {
    if (file.origin === "native") return this.#current.exit(() => this.#options.linkNative(file));
    const { scriptPath, shared } = this.#options;
    const isShared = this.#isSharedByFile.getOrInsertComputed(
      file,
      () =>
        file.path === scriptPath ||
        this.#shown(file) === this.#fileOfCheck ||
        shared.some((entry) => this.#matches(entry)(file)),
    );
    if (!isShared) return undefined;
    const copy = this.#copyIn(this.#own, file, file.origin === "own" ? this.#ofScript : this.#own.environment);
    return {
      evaluate: () => this.#current.exit(() => copy.evaluate()),
      read: (name, isTypeScript) => copy.read(name, isTypeScript),
      names: () => copy.names(),
      required: () => copy.required(),
    };
  }

  #matches(entry: string): (file: ModuleFile) => boolean {
    return (file) =>
      file.origin === "library"
        ? file.path.replaceAll(sep, "/").includes(`/node_modules/${entry}/`)
        : matchesGlob(this.#shown(file), entry.replace(/^\.\//, ""));
  }

  /** Returns a module that is always the copy of the client which uses it. */
  #linkToCaller(file: ModuleFile): Exports {
    const current = (): Exports => {
      const { instance } = this;
      const copy = instance.copyById.get(file.id);
      return copy ?? evaluatedNow(this.#copyIn(instance, file), this.#shown(file));
    };
    const expose = (label: string, resolve: () => unknown): unknown =>
      this.#imports.expose({ resolve, label, file: file.origin === "own" ? this.#shown(file) : undefined });
    return {
      evaluate: () => {
        const { instance } = this;
        const copy = this.#copyIn(instance, file);
        if (!this.#isLoaded) this.#imported.add(file);
        if (instance !== this.#own || this.#ownLife.isDead) return copy.evaluate();
        return this.#current.run({ life: this.#ownLife }, () => copy.evaluate());
      },
      read: (name, isTypeScript) =>
        this.instance === this.#own
          ? expose(name, () => current().read(name, isTypeScript))
          : current().read(name, isTypeScript),
      names: () => current().names(),
      required: () => expose("", () => current().required()),
    };
  }

  #shown({ path }: ModuleFile): string {
    return relative(dirname(this.#options.scriptPath), path).replaceAll(sep, "/");
  }

  createRequire(path: string): NodeJS.Require {
    const isOfScript = this.#isSharedByFile.get(fileAt(path)) === true && fileAt(path).origin === "own";
    return requireAt(path, isOfScript ? this.#ofScript : this.instance.environment);
  }
}

/** Gives each client the global variables that it creates and its own `createRequire`, and lets proxies be cloned. */
function replaceGlobals(): void {
  separateGlobals(() => active);
  const { createRequire: ofNode } = Module;
  const { structuredClone: clone } = globalThis;
  globalThis.structuredClone = (value, options) => clone(unwrapped(value) as typeof value, options);
  Module.createRequire = (from) =>
    active?.createRequire(String(from).startsWith("file:") ? fileURLToPath(from) : String(from)) ?? ofNode(from);
}
