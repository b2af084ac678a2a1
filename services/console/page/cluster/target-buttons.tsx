// The buttons that stop, start, cut off and heal a region, a zone or a process.
import type { NodeState } from "@azimuth/operator/cluster-status.ts";
import { ActionError, PendingButton } from "../components/action-button.tsx";
import { useAction, type Send } from "../use-action.ts";
import type { Process } from "./topology.ts";

const labels = { kill: "Kill", pause: "Pause", resume: "Resume", restart: "Restart", cut: "Cut off", heal: "Heal" };

export type TargetAction = keyof typeof labels;

const actionsByState: Readonly<Record<NodeState, readonly TargetAction[]>> = {
  running: ["kill", "pause", "restart"],
  silent: ["kill", "pause", "restart"],
  paused: ["resume", "kill", "restart"],
  killed: ["restart"],
  stopped: ["restart"],
  exited: ["restart"],
  unreachable: [],
};

/** How long a restart waits for the control plane's permission. The list of problems says meanwhile what for. */
const permissionMs = 15_000;

interface TargetButtonProps {
  readonly action: TargetAction;
  readonly target: string;
  readonly possible: ReadonlySet<TargetAction>;
  /** Runs after the action has succeeded. */
  readonly onDone?: () => void;
}

export function TargetButton({ action, target, possible, onDone }: TargetButtonProps) {
  const name = `${labels[action]} ${target}`;
  const perform = (send: Send) =>
    action === "restart"
      ? send("POST /api/planned-stop", { action, target, waitMs: permissionMs })
      : send(`POST /api/${action}`, { target });
  const state = useAction(name, perform, onDone);
  return (
    <>
      <PendingButton
        action={state}
        class={action}
        disabled={!possible.has(action)}
        aria-label={name}
        onPress={() => void state.run()}
      >
        {labels[action]}
      </PendingButton>
      <ActionError action={state} />
    </>
  );
}

export function MoreButton({ target, onOpen }: { readonly target: string; readonly onOpen: (target: string) => void }) {
  return (
    <button
      type="button"
      aria-label={`More faults for ${target}`}
      aria-haspopup="dialog"
      onClick={() => onOpen(target)}
    >
      More
    </button>
  );
}

/** Returns the actions that apply to at least one of the processes. */
export function possibleActions(members: readonly Process[]): ReadonlySet<TargetAction> {
  const controllable = members.filter((one) => one.controllable);
  const possible = new Set(controllable.flatMap((one) => actionsByState[one.state]));
  if (controllable.length > 0) possible.add(members.some((one) => one.isCut) ? "heal" : "cut");
  return possible;
}
