// Finds the parts of a CloudFormation template that could define, change or fill a table, but that only AWS can
// execute, and warns about each with its line.
import { dirname, resolve } from "node:path";
import { nodeAt, plainValue, textAt, type SourceNode } from "../templates/document.ts";
import { tableTypes } from "../templates/intrinsic-functions.ts";
import { unlessInvalid, type Warn } from "../templates/template-error.ts";

/** AWS's own transforms. What they do to a table is applied, or is an error. */
const knownTransform = /^AWS::(Serverless-|LanguageExtensions|SecretsManager-|CodeDeployBlueGreen|ServiceCatalog)/;
const nestedStackTypes = ["AWS::CloudFormation::Stack", "AWS::Serverless::Application"];

/** `isRead` returns whether `--tables` also names the file at an absolute path. */
export function warnAboutOmissions(root: SourceNode, isRead: (path: string) => boolean, warn: Warn): void {
  const transforms = nodeAt(root, "Transform");
  for (const transform of transforms?.kind === "list" ? transforms.items : transforms ? [transforms] : []) {
    const name = textAt(transform) ?? textAt(transform, "Name") ?? "";
    if (!knownTransform.test(name)) warn(transform, notApplied(`the transform ${name}`));
  }
  const resources = nodeAt(root, "Resources");
  if (resources?.kind !== "map") return;
  const tableIds = resources.keys.filter((id) => tableTypes.includes(textAt(resources, id, "Type") ?? ""));
  for (const id of resources.keys) {
    const resource = resources.get(id);
    const reason = resource && omissionIn(id, resource, { tableIds, isRead });
    if (resource !== undefined && reason !== undefined) warn(resource, reason);
  }
}

function omissionIn(
  id: string, resource: SourceNode,
  { tableIds, isRead }: { readonly tableIds: readonly string[]; isRead(path: string): boolean },
): string | undefined {
  const type = textAt(resource, "Type") ?? "";
  if (id === "Fn::Transform" || (type === "" && nodeAt(resource, "Fn::Transform") !== undefined)) {
    return notApplied("Fn::Transform, except for AWS::Include of a local file,");
  }
  if (type.endsWith("::MODULE")) return notApplied(`the module ${type}`);
  if (nestedStackTypes.includes(type)) {
    const path = unlessInvalid(() => textAt(resource, "Metadata", "aws:asset:path")
      ?? textAt(resource, "Properties", "TemplateURL") ?? textAt(resource, "Properties", "Location"));
    if (path !== undefined && isRead(resolve(dirname(resource.file), path))) return undefined;
    return `the nested stack ${id} is not read; if it has tables, name its file with another --tables`;
  }
  // The CDK adds a table's replicas with such a resource.
  if (!/^(Custom::|AWS::CloudFormation::CustomResource$)/.test(type) || type === "Custom::DynamoDBReplica") {
    return undefined;
  }
  const text = type + (unlessInvalid(() => JSON.stringify(plainValue(nodeAt(resource, "Properties")))) ?? "");
  const isRelevant = /dynamodb/i.test(text) || text.split(/\W+/).some((word) => tableIds.includes(word));
  return isRelevant ? `the custom resource ${id} does not run, so any table or item that it creates is missing`
    : undefined;
}

function notApplied(subject: string): string {
  return `${subject} is not applied; if it affects tables, use the processed template instead`;
}
