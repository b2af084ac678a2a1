// Users, policies and the trail through the AWS SDK. The cases share one simulated cluster, each with names of its own.
import "./cases/own-items.ts";
import "./cases/every-operation.ts";
import "./cases/resource-policies.ts";
import "./cases/trail.ts";
import "./cases/refusals.ts";
import "./cases/identities.ts";
import "./cases/kms.ts";
import "./cases/explanations.ts";
import "./cases/aws-parity.ts";
import "./cases/root-key.ts";
