package wavetank;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
  private static final int POLL_MS = 20;

  private final Path folder;
  private final String engine;
  private final int seeds;

  /**
   * Describes the tests of one engine.
   *
   * @param folder has the scenarios: at its top, and below scenarios/ and found/
   * @param main the class whose main() calls {@link Wavetank#run}
   * @param seeds the search runs the seeds from 1 to this, or to $WAVETANK_SEEDS
   */
  public Scenarios(Path folder, Class<?> main, int seeds) {
    this.folder = folder.toAbsolutePath();
    this.engine = engineCommand(main);
    this.seeds = seeds;
  }

  /**
   * Returns each scenario's relative path without its suffix, and {@link #SEARCH}. The file
   * search.scenario keeps its suffix.
   */
  public List<String> names() {
    List<String> names = new ArrayList<>(files().keySet());
    names.add(SEARCH);
    return names;
  }

  /**
   * Runs one test of {@link #names}. The search saves each new finding in found/, and fails only
   * for these: a stored finding is a test of its own. It waives the rules in $WAVETANK_WAIVE.
   *
   * @return the reason if the scenario is not applicable to the engine
   * @throws AssertionError with Wavetank's report, if the test fails
   */
  public Optional<String> run(String name) throws IOException, InterruptedException {
    String program = program();
    if (name.equals(SEARCH)) {
      search(program);
      return Optional.empty();
    }
    Path out = Files.createTempDirectory("wavetank-");
    Path results = out.resolve("results.xml");
    String file = files().getOrDefault(name, name + SUFFIX);
    // After a failure the folder stays, because the report's commands replay the trace in it.
    Result result = execute(List.of(program, "run", "--engine", engine, "--out", out.toString(),
        "--junit", results.toString(), "--", file));
    result.requireSuccess();
    if (Files.readString(results).contains("<system-out>")) { // some lines never ran
      System.out.print(result.report());
    }
    Optional<String> reason = reasonOfSkip(results);
    delete(out);
    return reason;
  }

  private void search(String program) throws IOException, InterruptedException {
    String given = System.getenv().getOrDefault("WAVETANK_SEEDS", "");
    String last = given.isEmpty() ? Integer.toString(seeds) : given;
    if (!last.matches("0*[1-9][0-9]*")) {
      throw new AssertionError(
          "WAVETANK_SEEDS is '" + last + "', but must be a number of seeds, such as 10000");
    }
    List<String> command = new ArrayList<>(List.of(program, "fuzz", "--engine", engine,
        "--seeds", "1.." + last, "--found", "found"));
    if (Files.isDirectory(folder.resolve("found"))) {
      command.addAll(List.of("--known", "found"));
    }
    String waived = System.getenv().getOrDefault("WAVETANK_WAIVE", "");
    if (!waived.isEmpty()) {
      command.addAll(List.of("--waive", waived));
    }
    Result result = execute(command);
    if (result.code() == 1) {
      throw new AssertionError(
          result.report() + "Each new finding in found/ is a test from now on.");
    }
    result.requireSuccess();
    System.out.print(result.report());
  }

  private record Result(int code, String report) {
    void requireSuccess() {
      if (code != 0) {
        throw new AssertionError(report.isEmpty() ? "wavetank ended with code " + code : report);
      }
    }
  }

  /**
   * Both streams share one pipe. A search ends when that is closed, so it ends with this process.
   * The pipe is polled, because a blocking read would ignore the interrupt of a test's timeout.
   */
  private Result execute(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    process.getOutputStream().close();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try (InputStream pipe = process.getInputStream()) {
      while (!process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
        output.write(pipe.readNBytes(pipe.available()));
      }
      pipe.transferTo(output);
    }
    return new Result(process.exitValue(), output.toString(StandardCharsets.UTF_8));
  }

  private String program() {
    String named = System.getenv().getOrDefault("WAVETANK", "");
    String name = named.isEmpty() ? "wavetank" : named;
    String places = name.contains("/") ? "" : System.getenv().getOrDefault("PATH", "");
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
        + "the path of build/wavetank (docs/tutorial/install.md).");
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

  /**
   * Returns the relative path of each test's scenario, in the order of these paths. They are those
   * at the top, and those that `wavetank run` finds in the two folders.
   */
  private Map<String, String> files() {
    List<Path> paths = new ArrayList<>();
    try {
      addScenarios(folder, false, new ArrayList<>(), paths);
      addScenarios(folder.resolve("found"), true, new ArrayList<>(), paths);
      addScenarios(folder.resolve("scenarios"), true, new ArrayList<>(), paths);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    paths.sort(Comparator.naturalOrder());
    Map<String, String> files = new LinkedHashMap<>();
    for (Path path : paths) {
      String file = folder.relativize(path).toString();
      String name = file.substring(0, file.length() - SUFFIX.length());
      files.put(name.equals(SEARCH) || files.containsKey(name) ? file : name, file);
    }
    return files;
  }

  /**
   * Follows links, except those to a folder that the walk is inside of. It leaves out hidden names,
   * pipes and devices. A broken link counts, so that its test reports it.
   */
  private static void addScenarios(Path here, boolean deep, List<Path> inside, List<Path> found)
      throws IOException {
    if (!Files.isDirectory(here) || inside.contains(here.toRealPath())) {
      return;
    }
    inside.add(here.toRealPath());
    try (Stream<Path> entries = Files.list(here)) {
      for (Path path : entries.toList()) {
        String name = path.getFileName().toString().toLowerCase(Locale.ROOT);
        if (name.startsWith(".")) {
          continue;
        }
        if (name.endsWith(SUFFIX) && (Files.isRegularFile(path) || !Files.exists(path))) {
          found.add(path);
        } else if (deep) {
          addScenarios(path, true, inside, found);
        }
      }
    }
    inside.remove(inside.size() - 1);
  }

  private static void delete(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
