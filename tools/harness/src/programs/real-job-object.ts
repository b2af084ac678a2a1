// Keeps a program's processes in a job object, because Windows has no process groups. Unlike `taskkill /T`, which
// follows parent ids, a job also holds the processes whose parent has exited, and ends all of them in one call. Windows
// itself ends them if this process is killed. Only Windows can load this module.
import koffi from "koffi";
import type { ProcessTree } from "./program.ts";

type Handle = bigint | null;

const kernel = koffi.load("kernel32.dll");
const createJob: (security: null, name: null) => Handle = kernel.func("void *CreateJobObjectW(void *, void *)");
const setInformation: (job: Handle, kind: number, data: Buffer, bytes: number) => number = kernel.func(
  "int SetInformationJobObject(void *, int, void *, uint32)",
);
const queryInformation: (job: Handle, kind: number, data: Buffer, bytes: number, returned: null) => number =
  kernel.func("int QueryInformationJobObject(void *, int, void *, uint32, void *)");
const openProcess: (rights: number, isInherited: number, pid: number) => Handle = kernel.func(
  "void *OpenProcess(uint32, int, uint32)",
);
const assignProcess: (job: Handle, member: Handle) => number = kernel.func(
  "int AssignProcessToJobObject(void *, void *)",
);
const terminateJob: (job: Handle, code: number) => number = kernel.func("int TerminateJobObject(void *, uint32)");
const closeHandle: (handle: Handle) => number = kernel.func("int CloseHandle(void *)");

/** The class, the size on 64 bits and one field of JOBOBJECT_EXTENDED_LIMIT_INFORMATION. */
const limits = { kind: 9, bytes: 144, flagsOffset: 16 };
/** The same for JOBOBJECT_BASIC_ACCOUNTING_INFORMATION. */
const accounting = { kind: 1, bytes: 48, activeProcessesOffset: 40 };
/** The same for JOBOBJECT_BASIC_PROCESS_ID_LIST, with room for 4,095 ids. */
const idList = { kind: 3, bytes: 32_768, countOffset: 4, idsOffset: 8, idBytes: 8 };
const killOnJobClose = 0x2000;
/** PROCESS_SET_QUOTA and PROCESS_TERMINATE, which an assignment requires. */
const assignmentRights = 0x0101;

/** Puts a process that has just been created into a new job. Returns undefined if Windows refuses. */
export function createJobObject(pid: number): ProcessTree | undefined {
  let job = createJob(null, null);
  const member = openProcess(assignmentRights, 0, pid);
  const settings = Buffer.alloc(limits.bytes);
  settings.writeUInt32LE(killOnJobClose, limits.flagsOffset);
  const isAssigned = setInformation(job, limits.kind, settings, limits.bytes) !== 0 && assignProcess(job, member) !== 0;
  closeHandle(member);
  const close = (): void => {
    if (job !== null) closeHandle(job);
    job = null;
  };
  if (!isAssigned) return void close();
  return {
    signal() {
      if (job !== null) terminateJob(job, 1);
      close();
    },
    listMembers() {
      const list = Buffer.alloc(idList.bytes);
      if (job === null || queryInformation(job, idList.kind, list, idList.bytes, null) === 0) return [];
      const length = list.readUInt32LE(idList.countOffset);
      return Array.from({ length }, (_, index) => list.readUInt32LE(idList.idsOffset + index * idList.idBytes));
    },
    hasMembers() {
      if (job === null) return false;
      const counts = Buffer.alloc(accounting.bytes);
      const isKnown = queryInformation(job, accounting.kind, counts, accounting.bytes, null) !== 0;
      if (isKnown && counts.readUInt32LE(accounting.activeProcessesOffset) === 0) close();
      return job !== null;
    },
  };
}
