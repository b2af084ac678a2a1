package azimuth.junit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;

/** An injected fault. It ends when it is healed or closed, and with the test at the latest. */
public final class Fault implements AutoCloseable {

  private static final int NOT_FOUND = 404;

  private final Cluster cluster;
  /** This is null for a fault that is over when it has been injected, such as a restart. */
  private final JsonObject active;

  Fault(Cluster cluster, JsonArray injected) {
    this.cluster = cluster;
    this.active = injected.size() == 0 ? null : injected.get(0).getAsJsonObject();
  }

  /** Returns the affected processes, such as the node that "leader of Orders" stood for. */
  public List<String> processes() {
    return active == null ? List.of() : JsonHttp.strings(active.get("processes"));
  }

  /** Ends the fault, unless it has ended already. */
  public void heal() {
    if (active != null) {
      heal(cluster, active.get("id").getAsString());
    }
  }

  static void heal(Cluster cluster, String id) {
    try {
      cluster.post("/api/heal", Map.of("id", id));
    } catch (AzimuthException error) {
      if (error.status() != NOT_FOUND) {
        throw error;
      }
    }
  }

  @Override
  public void close() {
    heal();
  }
}
