package azimuth.search;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Runs an adapter's code before and after methods of JUnit, where it has no extension point for an agent. */
public final class Hooks implements ClassFileTransformer {
  private static final Map<String, BiConsumer<Object, Object>> BEFORE = new ConcurrentHashMap<>();
  private static final Map<String, Runnable> AFTER = new ConcurrentHashMap<>();

  private Hooks() {}

  /** Adds hooks to "package/Class.method". The first one receives the object and the first argument. */
  static void around(String method, BiConsumer<Object, Object> before, Runnable after) {
    BEFORE.put(method, before);
    AFTER.put(method, after);
  }

  static void install(Instrumentation instrumentation) {
    if (!BEFORE.isEmpty()) {
      instrumentation.addTransformer(new Hooks());
    }
  }

  public static void before(String method, Object self, Object argument) {
    try {
      BEFORE.get(method).accept(self, argument);
    } catch (RuntimeException | LinkageError error) {
      Channel.note("The adapter for JUnit failed in " + method + ": " + error);
    }
  }

  public static void after(String method) {
    AFTER.get(method).run();
  }

  @Override
  public byte[] transform(ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    if (loader != Hooks.class.getClassLoader() || name == null || !name.startsWith("org/junit/")) {
      return null;
    }
    byte[] changed = null;
    for (String method : BEFORE.keySet()) {
      try {
        if (method.startsWith(name + ".")) {
          changed = new ClassFile(changed == null ? bytes : changed).withHooks(method);
        }
      } catch (IOException | RuntimeException error) {
        Channel.note("The adapter for JUnit cannot follow " + method + " in this version: " + error);
      }
    }
    return changed;
  }
}
