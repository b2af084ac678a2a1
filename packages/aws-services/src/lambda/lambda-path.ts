// Recognises requests to Lambda's REST API, which uses other methods than POST.

/** Mappings are below the first prefix, and tags below the second. */
export function isLambdaPath(path: string): boolean {
  return path.startsWith("/2015-03-31/") || path.startsWith("/2017-03-31/");
}
