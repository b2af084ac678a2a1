package azimuth.junit;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Undoes what a test or a class has done. Fault search has no snapshots, so there only new tables are deleted. */
final class Isolation {

  /** Fault search injects no fault into a request with this header. */
  static final String EXEMPT_HEADER = "x-azimuth-no-faults";

  private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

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
      endFaultsExcept(cluster, inherited);
      cluster.post("/api/snapshots/restore", snapshot);
      cluster.post("/api/snapshots/delete", snapshot);
    };
  }

  /** Ends a test's own faults. One that has the ID of an inherited fault is replaced by that fault. */
  private static void endFaultsExcept(Cluster cluster, Map<String, JsonObject> inherited) {
    if (inherited.isEmpty()) {
      cluster.post("/api/reset", Map.of("tables", "keep"));
      return;
    }
    faultsById(cluster).forEach((id, active) -> {
      JsonObject earlier = inherited.get(id);
      if (earlier == null) {
        Fault.heal(cluster, id);
      } else if (!earlier.equals(active)) {
        cluster.post("/api/faults", earlier.asMap());
      }
    });
  }

  private static Map<String, JsonObject> faultsById(Cluster cluster) {
    Map<String, JsonObject> faults = new LinkedHashMap<>();
    for (JsonElement each : cluster.get("/api/faults").getAsJsonArray("faults")) {
      JsonObject active = each.getAsJsonObject();
      faults.put(active.get("id").getAsString(), active.getAsJsonObject("fault"));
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
