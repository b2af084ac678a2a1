// In a drill with a service, each instance calls DynamoDB through a relay that names it in a header. A router uses the
// name to tell the instances apart in its request log, and to select the calls of one zone for a fault.

export const instanceHeader = "x-azimuth-instance";
