package azimuth.junit;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Undoes what a test or a class has done. Fault search has no snapshots, so there only new tables are deleted. */
final class Isolation {

  /** Fault search injects no fault into a request with this header. */
  static final String EXEMPT_HEADER = "x-azimuth-no-faults";

  private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

  /** The kinds that never affect a restore, so they stay and keep their count. "responses" is listed as "answers". */
  private static final List<String> EXEMPT_KINDS = List.of("answers", "endpoint");

  private Isolation() {}

  static Cleanup begin(Cluster cluster) {
    if (cluster.controlUrl().isEmpty()) {
      List<String> before = listTables(cluster);
      return () ->
        listTables(cluster)
          .stream()
          .filter(name -> !before.contains(name))
          .forEach(name -> dropTable(cluster, name));
    }
    Map<String, ?> snapshot = Map.of("name", cluster.post("/api/snapshots", Map.of()).get("name"));
    Map<String, JsonObject> inherited = faultsById(cluster);
    return () -> {
      List<JsonObject> suspended = endFaults(cluster, inherited);
      cluster.post("/api/snapshots/restore", snapshot);
      cluster.post("/api/snapshots/delete", snapshot);
      suspended.forEach(listed -> injectAgain(cluster, listed));
    };
  }

  /** Ends a test's own faults. Ends and returns the inherited ones that it replaced or that block a restore. */
  private static List<JsonObject> endFaults(Cluster cluster, Map<String, JsonObject> inherited) {
    Map<String, JsonObject> active = faultsById(cluster);
    List<String> ending = new ArrayList<>();
    active.forEach((id, listed) -> {
      String kind = listed.getAsJsonObject("fault").get("kind").getAsString();
      boolean isInherited = inherited.containsKey(id) && inherited.get(id).get("since").equals(listed.get("since"));
      if (!EXEMPT_KINDS.contains(kind) || !isInherited) {
        ending.add(id);
      }
    });
    if (ending.size() == active.size()) {
      cluster.post("/api/reset", Map.of("tables", "keep"));
    } else {
      ending.forEach(id -> Fault.heal(cluster, id));
    }
    return ending.stream().filter(inherited::containsKey).map(inherited::get).toList();
  }

  /** Injects a fault for the rest of its duration, which the cluster requires to cover the ramps. */
  private static void injectAgain(Cluster cluster, JsonObject listed) {
    JsonObject fault = listed.getAsJsonObject("fault");
    if (!listed.get("until").isJsonNull()) {
      long restMs = listed.get("until").getAsLong() - System.currentTimeMillis();
      if (restMs <= 0) {
        return;
      }
      long rampsMs = Stream.of("rampUpMs", "rampDownMs")
        .filter(fault::has)
        .mapToLong(name -> fault.get(name).getAsLong())
        .sum();
      fault.addProperty("forMs", Math.max(restMs, rampsMs));
    }
    cluster.post("/api/faults", fault.asMap());
  }

  private static Map<String, JsonObject> faultsById(Cluster cluster) {
    Map<String, JsonObject> faults = new LinkedHashMap<>();
    for (JsonElement each : cluster.get("/api/faults").getAsJsonArray("faults")) {
      JsonObject active = each.getAsJsonObject();
      faults.put(active.get("id").getAsString(), active);
    }
    return faults;
  }

  static boolean hasTables(Cluster cluster) {
    if (cluster.controlUrl().isEmpty()) {
      return !listTables(cluster).isEmpty();
    }
    JsonObject snapshot = cluster.post("/api/snapshots", Map.of());
    cluster.post("/api/snapshots/delete", Map.of("name", snapshot.get("name")));
    return snapshot.getAsJsonArray("tables").size() > 0;
  }

  private static List<String> listTables(Cluster cluster) {
    JsonObject page = call(cluster, "ListTables", Map.of());
    List<String> names = new ArrayList<>(JsonHttp.strings(page.get("TableNames")));
    while (page.has("LastEvaluatedTableName")) {
      page = call(cluster, "ListTables", Map.of("ExclusiveStartTableName", page.get("LastEvaluatedTableName")));
      names.addAll(JsonHttp.strings(page.get("TableNames")));
    }
    return names;
  }

  /** Retries, because the table may still be being created, updated or deleted. */
  private static void dropTable(Cluster cluster, String name) {
    Instant deadline = Instant.now().plus(DELETE_TIMEOUT);
    AzimuthException lastError = null;
    while (listTables(cluster).contains(name)) {
      if (Instant.now().isAfter(deadline)) {
        throw new AzimuthException("The table " + name + " could not be deleted.", lastError);
      }
      try {
        JsonObject table = call(cluster, "DescribeTable", Map.of("TableName", name)).getAsJsonObject("Table");
        if (table.has("DeletionProtectionEnabled") && table.get("DeletionProtectionEnabled").getAsBoolean()) {
          call(cluster, "UpdateTable", Map.of("TableName", name, "DeletionProtectionEnabled", false));
        }
        call(cluster, "DeleteTable", Map.of("TableName", name));
      } catch (AzimuthException error) {
        lastError = error;
      }
    }
  }

  /** Calls DynamoDB without a signature, which the cluster of a search does not check. */
  private static JsonObject call(Cluster cluster, String operation, Map<String, ?> input) {
    Map<String, String> headers = Map.of(
      "content-type",
      "application/x-amz-json-1.0",
      "x-amz-target",
      "DynamoDB_20120810." + operation,
      EXEMPT_HEADER,
      "1"
    );
    return JsonHttp.post(cluster.endpoint(), headers, input);
  }
}
