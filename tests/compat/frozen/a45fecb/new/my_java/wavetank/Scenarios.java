package wavetank;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Runs a folder's scenarios and a short search as tests, for any test framework.
 *
 * <p>{@code wavetank.junit.ScenarioRunner} connects it to JUnit. The program is $WAVETANK, or else
 * {@code wavetank} on the PATH. The engine runs with the class path of the tests, and with their
 * JaCoCo agent if they have one.
 */
public final class Scenarios {
  /** The name of the test that searches. */
  public static final String SEARCH = "search";

  /** The number of seeds of a search of a few seconds. */
  public static final int DEFAULT_SEEDS = 30;

  private static final String SUFFIX = ".scenario";

  private final Path folder;
  private final String engine;
  private final int seeds;
  private final Map<String, String> environment;

  /**
   * Describes the tests of one engine.
   *
   * @param folder has the scenarios: at its top, and below scenarios/ and found/
   * @param main the class whose main() calls {@link Wavetank#run}
   * @param seeds the search runs the seeds from 1 to this, or to $WAVETANK_SEEDS
   */
  public Scenarios(Path folder, Class<?> main, int seeds) {
    this(folder, main, seeds, System.getenv());
  }

  Scenarios(Path folder, Class<?> main, int seeds, Map<String, String> environment) {
    this.folder = folder.toAbsolutePath();
    this.engine = engineCommand(main);
    this.seeds = seeds;
    this.environment = environment;
  }

  /**
   * Returns each scenario's relative path without its suffix, and {@link #SEARCH}. The file
   * search.scenario keeps its suffix.
   */
  public List<String> names() {
    List<Path> files = new ArrayList<>(scenariosIn(folder, 1));
    files.addAll(scenariosIn(folder.resolve("scenarios"), Integer.MAX_VALUE));
    files.addAll(scenariosIn(folder.resolve("found"), Integer.MAX_VALUE));
    List<String> names = new ArrayList<>();
    for (Path file : files) {
      String path = folder.relativize(file).toString();
      names.add(path.equals(SEARCH + SUFFIX) ? path : withoutSuffix(path));
    }
    names.add(SEARCH);
    return names;
  }

  /**
   * Runs one test of {@link #names}. The search saves each new finding in found/.
   *
   * @return the reason if the scenario is not applicable to the engine
   * @throws AssertionError with Wavetank's report, if the test fails
   */
  public Optional<String> run(String name) throws IOException, InterruptedException {
    String program = program();
    Path out = Files.createTempDirectory("wavetank-");
    if (name.equals(SEARCH)) {
      try {
        search(program, out);
      } finally {
        delete(out);
      }
      return Optional.empty();
    }
    Path results = out.resolve("results.xml");
    String file = name.equals(SEARCH + SUFFIX) ? name : name + SUFFIX;
    // After a failure the folder stays, because the report's commands replay the trace in it.
    execute(List.of(program, "run", "--engine", engine, "--out", out.toString(),
        "--junit", results.toString(), "--", file)).requireSuccess();
    Optional<String> reason = reasonOfSkip(results);
    delete(out);
    return reason;
  }

  private void search(String program, Path out) throws IOException, InterruptedException {
    String given = environment.getOrDefault("WAVETANK_SEEDS", "");
    String last = given.isEmpty() ? Integer.toString(seeds) : given;
    if (!last.matches("0*[1-9][0-9]*")) {
      throw new AssertionError(
          "WAVETANK_SEEDS is '" + last + "', but must be a number of seeds, such as 10000");
    }
    List<String> command = new ArrayList<>(List.of(program, "fuzz", "--engine", engine,
        "--seeds", "1.." + last, "--found", out.toString()));
    // A saved finding fails as a test of its own, so the search fails only for new ones.
    if (!scenariosIn(folder.resolve("found"), Integer.MAX_VALUE).isEmpty()) {
      command.addAll(List.of("--known", "found"));
    }
    Result result = execute(command);
    String report = result.report();
    for (Path finding : scenariosIn(out, Integer.MAX_VALUE)) {
      report = report.replace(finding.toString(), "found/" + save(finding).getFileName());
    }
    new Result(result.code(), report).requireSuccess();
    System.out.print(report);
  }

  /** Copies a finding to NAME.scenario, or NAME.2.scenario and so on, without replacing a file. */
  Path save(Path finding) throws IOException {
    Path found = folder.resolve("found");
    if (!Files.isDirectory(found)) {
      Files.createDirectories(found);
    }
    String stem = withoutSuffix(finding.getFileName().toString());
    for (int number = 1; ; number++) {
      Path path = found.resolve(stem + (number == 1 ? "" : "." + number) + SUFFIX);
      try {
        return Files.copy(finding, path);
      } catch (FileAlreadyExistsException exists) {
        if (Files.isRegularFile(path) && Files.mismatch(finding, path) < 0) {
          return path;
        }
      }
    }
  }

  private record Result(int code, String report) {
    void requireSuccess() {
      if (code != 0) {
        throw new AssertionError(report.isEmpty() ? "wavetank ended with code " + code : report);
      }
    }
  }

  private Result execute(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), report);
  }

  private String program() {
    String named = environment.getOrDefault("WAVETANK", "");
    String name = named.isEmpty() ? "wavetank" : named;
    String places = name.contains("/") ? "" : environment.getOrDefault("PATH", "");
    for (String place : places.split(File.pathSeparator)) {
      Path path = Path.of(place).resolve(name).toAbsolutePath();
      if (Files.isRegularFile(path) && Files.isExecutable(path)) {
        return path.toString();
      }
    }
    String problem = named.isEmpty()
        ? "it is not on the PATH" : "$WAVETANK is " + named + ", which is no program";
    throw new AssertionError("These tests need the program wavetank, but " + problem + ".\n"
        + "Install Wavetank's package, or run ./tools/demo in its source and set WAVETANK to "
        + "the path of build/wavetank (docs/install.md).");
  }

  private static String engineCommand(Class<?> main) {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Each run starts the engine anew, and these options shorten the start.
    words.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-javaagent:") && option.contains("jacoco"))
        .forEach(words::add);
    String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
    words.addAll(List.of("-cp", classPath, main.getName()));
    return words.stream().map(Scenarios::quoted).collect(Collectors.joining(" "));
  }

  private static String quoted(String word) {
    return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** A scenario with `with` lines has several cases. It is skipped only if all of them are. */
  private static Optional<String> reasonOfSkip(Path results) throws IOException {
    try {
      Document xml =
          DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(results.toFile());
      NodeList skips = xml.getElementsByTagName("skipped");
      int count = skips.getLength();
      return count > 0 && count == xml.getElementsByTagName("testcase").getLength()
          ? Optional.of(((Element) skips.item(0)).getAttribute("message")) : Optional.empty();
    } catch (ParserConfigurationException | SAXException error) {
      throw new IOException("cannot read " + results, error);
    }
  }

  private static List<Path> scenariosIn(Path top, int depth) {
    if (!Files.isDirectory(top)) {
      return List.of();
    }
    try (Stream<Path> paths = Files.walk(top, depth, FileVisitOption.FOLLOW_LINKS)) {
      return paths.filter(path -> path.toString().endsWith(SUFFIX) && !Files.isDirectory(path))
          .filter(path -> !("/" + top.relativize(path)).contains("/.")).sorted().toList();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private static String withoutSuffix(String path) {
    return path.substring(0, path.length() - SUFFIX.length());
  }

  private static void delete(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
