package azimuth.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses new connections to outside hosts while the guard asks for that. It shares the files of the hooks for Node and
 * Python (../../node/settings.cjs). The guard's readings remain for the connections that it does not see.
 */
public final class OutsideHosts implements ClassFileTransformer, Consumer<InetAddress> {

  /** The class that Socket, SocketChannel and AsynchronousSocketChannel call before an unbound socket connects. */
  private static final String NET_HOOKS = "sun/net/NetHooks";
  private static final String GUARD = System.getenv("AZIMUTH_GUARD");
  private static volatile Pattern privateAddress;
  /** The members of a JSON array. */
  private static volatile String allowedHosts;

  static void install(String sources, Instrumentation instrumentation) {
    if (GUARD == null) {
      return;
    }
    try {
      File rules = new File(sources, "../aws-hosts.json");
      privateAddress = Pattern.compile(find(rules, "\"privateAddress\": *\"([^\"]+)\"").replace("\\\\", "\\"));
      allowedHosts = find(new File(GUARD, "settings.json"), "\"allowedHosts\":\\[([^\\]]*)]");
      // Another agent may have loaded the class already.
      Class<?> hooks = Class.forName(NET_HOOKS.replace('/', '.'), false, null);
      instrumentation.addTransformer(new OutsideHosts(), true);
      instrumentation.retransformClasses(hooks);
    } catch (Exception | LinkageError | InternalError error) {
      // This JVM runs without the refusal, and the guard's readings still watch it.
    }
  }

  /** Returns the first group of a pattern in a file, because the JDK has no parser for JSON. */
  private static String find(File file, String pattern) throws IOException {
    Matcher matcher = Pattern.compile(pattern).matcher(new String(Files.readAllBytes(file.toPath()), UTF_8));
    if (!matcher.find()) {
      throw new IOException(file + " lacks " + pattern);
    }
    return matcher.group(1);
  }

  @Override
  public byte[] transform(ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    try {
      return NET_HOOKS.equals(name) ? new ClassFile(bytes).withCheck("beforeTcpConnect", getClass()) : null;
    } catch (IOException error) {
      return null;
    }
  }

  /** Throws a ConnectException if the address is refused. */
  @Override
  public void accept(InetAddress address) {
    // The shared pattern expects the short form of these two IPv6 addresses, which Java does not write.
    boolean isLocal = address.isLoopbackAddress() || address.isAnyLocalAddress();
    if (isLocal || privateAddress.matcher(address.getHostAddress()).find()) {
      return;
    }
    // The text is "name/address", or "/address". Unlike getHostName, it needs no reverse lookup.
    String host = address.toString().replaceAll("^/|\\.?/.*", "").toLowerCase(Locale.ROOT);
    if (allowedHosts.contains("\"*\"") || allowedHosts.contains('"' + host + '"') || !isRefusing()) {
      return;
    }
    if (host.equals(address.getHostAddress()) && belongsToAllowedHost(address)) {
      return;
    }
    try (OutputStream events = new FileOutputStream(new File(GUARD, "events"), true)) {
      events.write(("outside " + host + "\n").getBytes(UTF_8));
    } catch (IOException | SecurityException error) {
      // A refusal that the guard does not learn of could cause a false finding.
      return;
    }
    String message = "Azimuth refused a connection to " + host + ", because it repeats this program's calls.";
    OutsideHosts.<RuntimeException>throwUnchecked(new ConnectException(message));
  }

  /** Returns whether an allowed name has this address, since a client may resolve the name before it connects. */
  private static boolean belongsToAllowedHost(InetAddress address) {
    for (Matcher name = Pattern.compile("\"([^\"]+)\"").matcher(allowedHosts); name.find(); ) {
      try {
        if (Arrays.asList(InetAddress.getAllByName(name.group(1))).contains(address)) {
          return true;
        }
      } catch (UnknownHostException | SecurityException error) {
        // This name has no address to compare.
      }
    }
    return false;
  }

  private static boolean isRefusing() {
    try {
      return new File(GUARD, "refuses-outside").exists();
    } catch (SecurityException error) {
      return false;
    }
  }

  /** Throws an exception that the JDK's method declares, but Consumer does not. */
  @SuppressWarnings("unchecked")
  private static <T extends Exception> void throwUnchecked(Exception error) throws T {
    throw (T) error;
  }
}
