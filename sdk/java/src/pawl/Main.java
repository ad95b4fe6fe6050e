package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs the {@code pawl} command from the engine's jar, so that you do not have to install it:
 * {@code java -cp 'lib/*' pawl.Main dev -- COMMAND}.
 */
public final class Main {
  private static final String SYSTEM = system();
  private static final String FILE = SYSTEM.startsWith("windows") ? "pawl.exe" : "pawl";
  static final String NO_PROGRAM = "add the dependency io.github.pawl-go:pawl-engine with the classifier " + SYSTEM + ", or set PAWL_BIN to the program pawl";

  private static Path unpacked; // guarded by the class

  private Main() {}

  /** Runs the {@code pawl} command with these arguments, and exits with its status. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    // The program removes PAWL_LAUNCHED. So if that is set, PAWL_BIN has led back to a launcher, as through a script.
    boolean isLoop = System.getenv("PAWL_LAUNCHED") != null;
    String missing = (isLoop ? "PAWL_BIN names this launcher: " : "") + NO_PROGRAM;
    var builder = new ProcessBuilder((isLoop ? packaged() : program()).orElseThrow(() -> new PawlError("no_app", missing))).inheritIO();
    builder.environment().put("PAWL_LAUNCHED", "1");
    builder.command().addAll(List.of(arguments));
    Process command = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> Unchecked.call(() -> {
      if (!command.waitFor(1, TimeUnit.SECONDS)) command.destroy(); // a Ctrl-C has reached it too
      return command.waitFor();
    })));
    System.exit(command.waitFor());
  }

  /** Returns the engine's program: that of PAWL_BIN, or the one in the jar. */
  static Optional<String> program() throws IOException {
    String named = Options.variable("PAWL_BIN", null);
    return named != null ? Optional.of(named) : packaged();
  }

  /** Returns the program in the jar, which it unpacks once. */
  private static synchronized Optional<String> packaged() throws IOException {
    if (unpacked != null && Files.exists(unpacked)) return Optional.of(unpacked.toString());
    try (var sum = resource("sha256")) {
      if (sum == null) return Optional.empty();
      Path cache = Path.of(Options.variable("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"));
      if (!cache.isAbsolute()) throw new IOException("the user has no home");
      unpacked = unpack(cache.resolve("pawl").resolve("engine-" + new String(sum.readAllBytes(), UTF_8)));
    } catch (IOException noCache) { // as in many containers
      unpacked = unpackTemporarily(noCache);
    }
    return Optional.of(unpacked.toString());
  }

  private static Path unpackTemporarily(IOException noCache) {
    try {
      Path directory = Files.createTempDirectory("pawl-engine");
      directory.toFile().deleteOnExit();
      directory.resolve(FILE).toFile().deleteOnExit();
      return unpack(directory);
    } catch (IOException e) {
      throw new PawlError("no_app", "cannot unpack the engine into the cache (" + noCache + ") or into the temporary directory (" + e + "): "
          + "set XDG_CACHE_HOME to a writable directory from which programs may run. For a read-only container, set XDG_CACHE_HOME and run "
          + "\"java -cp 'lib/*' pawl.Main version\" when you build the image, or set PAWL_BIN to the program pawl");
    }
  }

  private static Path unpack(Path directory) throws IOException {
    Path program = directory.resolve(FILE);
    if (!Files.exists(program)) write(program);
    if (!Files.isExecutable(program)) throw new IOException("this user may not run " + program); // as on a file system with noexec
    return program;
  }

  private static void write(Path program) throws IOException {
    Path part = Files.createTempFile(Files.createDirectories(program.getParent()), "part", null);
    try {
      try (var in = resource(FILE); var out = new FileOutputStream(part.toFile())) {
        in.transferTo(out);
        out.getFD().sync();
      }
      part.toFile().setReadable(true, false); // root builds an image, and another user runs that image
      part.toFile().setExecutable(true, false);
      Files.move(part, program, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static InputStream resource(String name) {
    return Main.class.getClassLoader().getResourceAsStream("META-INF/pawl/" + SYSTEM + "/" + name);
  }

  private static String system() {
    String os = System.getProperty("os.name").toLowerCase(Locale.ROOT).split(" ")[0], cpu = System.getProperty("os.arch");
    return os.replace("mac", "darwin") + "-" + cpu.replace("x86_64", "amd64").replace("aarch64", "arm64");
  }
}
