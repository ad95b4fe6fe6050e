package pawl;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A line of the application. A class has no comments, so its source is looked for under the working directory. The number is 0 if it is unknown. */
record SourceLine(String packageName, String file, int number) implements Comparable<SourceLine> {
  private static final int MAX_DEPTH = 8; // of the folders above those of the package
  private static final Pattern COMMENT = Pattern.compile("//.*\\bpawl:ignore\\b\\W+\\w");
  private static final Map<String, List<List<String>>> SOURCES = new ConcurrentHashMap<>();

  boolean exists() {
    return sources().findAny().isPresent();
  }

  boolean isSilenced() {
    return sources().anyMatch(lines -> COMMENT.matcher(lines.get(number - 1)).find() || number > 1 && COMMENT.matcher(lines.get(number - 2).strip()).lookingAt());
  }

  /** Returns the lines of each file that may be the source. */
  private Stream<List<String>> sources() {
    return SOURCES.computeIfAbsent(packageName + "/" + file, key -> filesIn(new File("."), MAX_DEPTH + packageName.split("\\.").length)
        .map(found -> Unchecked.call(() -> new String(Files.readAllBytes(found.toPath()), StandardCharsets.UTF_8).lines().toList())).filter(this::hasPackage).toList())
        .stream().filter(lines -> number > 0 && number <= lines.size());
  }

  private Stream<File> filesIn(File folder, int depth) {
    File[] below = depth == 0 ? null : folder.listFiles(f -> f.isDirectory() && !f.getName().matches("\\..*|node_modules") && !Files.isSymbolicLink(f.toPath()));
    Stream<File> own = Stream.of(new File(folder, file)).filter(f -> f.isFile() && f.canRead());
    return below == null ? own : Stream.concat(own, Stream.of(below).flatMap(f -> filesIn(f, depth - 1)));
  }

  private boolean hasPackage(List<String> lines) {
    return lines.stream().filter(line -> line.matches("package\\s+\\w.*")).map(line -> line.split("[\\s;]+")[1]).findFirst().orElse("").equals(packageName);
  }

  @Override
  public int compareTo(SourceLine other) {
    return Comparator.comparing(SourceLine::packageName).thenComparing(SourceLine::file).thenComparingInt(SourceLine::number).compare(this, other);
  }

  @Override
  public String toString() {
    return file + ":" + number;
  }
}
