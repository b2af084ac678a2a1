package azimuth.search;

import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the source file of a class, in the Maven module whose build folder the class is loaded from. */
final class Sources {
  private static final Map<String, Optional<String>> FOUND = new ConcurrentHashMap<>();
  private static final Map<Path, List<Path>> FILES_BY_MODULE = new ConcurrentHashMap<>();

  private Sources() {}

  /** Returns the file of a test class. Without one, it returns a path that stands for the class. */
  static String ofClass(String className) {
    String outer = className.replaceAll("^.*\\.|\\$.*$", "");
    for (String extension : Arrays.asList(".java", ".kt", ".groovy", ".scala")) {
      Optional<String> file = find(className, outer + extension);
      if (file.isPresent()) {
        return file.get();
      }
    }
    return new File(className.replaceAll("\\p{Cntrl}", " ")).getAbsolutePath();
  }

  /** Returns nothing for a class of the JDK or of a dependency, and for generated code. */
  static Optional<String> find(String className, String fileName) {
    return FOUND.computeIfAbsent(className + "/" + fileName, key -> {
      String path = className.replace('.', '/');
      String ending = "/" + path.substring(0, path.lastIndexOf('/') + 1) + fileName;
      return Optional.ofNullable(ClassLoader.getSystemResource(path + ".class"))
          .flatMap(Sources::fileOf)
          .map(Sources::moduleOf)
          .flatMap(module -> FILES_BY_MODULE.computeIfAbsent(module, Sources::list).stream()
              .map(Path::toString).filter(file -> file.replace('\\', '/').endsWith(ending)).findFirst());
    });
  }

  /** Returns the file of a resource, or the JAR file that contains it. */
  static Optional<Path> fileOf(URL resource) {
    String address = resource.toString().replaceAll("^jar:|!/.*$", "");
    try {
      return address.startsWith("file:") ? Optional.of(Paths.get(URI.create(address)).normalize()) : Optional.empty();
    } catch (IllegalArgumentException error) {
      return Optional.empty();
    }
  }

  private static Path moduleOf(Path path) {
    return path == null || Files.exists(path.resolve("pom.xml")) ? path : moduleOf(path.getParent());
  }

  private static List<Path> list(Path folder) {
    List<Path> files = new ArrayList<>();
    File[] entries = folder.toFile().listFiles((parent, name) -> !name.startsWith(".") && !name.equals("node_modules")
        && !(name.equals("target") && new File(parent, "pom.xml").exists()));
    for (File entry : entries == null ? new File[0] : entries) {
      if (entry.isFile()) {
        files.add(entry.toPath());
      } else if (entry.isDirectory() && !Files.isSymbolicLink(entry.toPath()) && !new File(entry, "pom.xml").exists()) {
        files.addAll(list(entry.toPath()));
      }
    }
    return files;
  }
}
