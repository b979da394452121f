package wavetank;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

/** The parts of the test runner that need no simulator. */
public class ScenariosTest {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Scenarios scenarios(Map<String, String> environment) {
    return new Scenarios(folder.getRoot().toPath(), getClass(), 1, environment);
  }

  private Path write(String name, String text) throws IOException {
    Path path = folder.getRoot().toPath().toAbsolutePath().resolve(name + ".scenario");
    Files.createDirectories(path.getParent());
    return Files.writeString(path, text);
  }

  private void assertSearchFails(Map<String, String> environment, String text) {
    String message =
        assertThrows(AssertionError.class, () -> scenarios(environment).run("search")).getMessage();
    assertTrue(message, message.contains(text));
  }

  @Test
  public void scenariosAreNamedByTheirPaths() throws IOException {
    for (String name : "first search scenarios/a/b.c found/x found/.hidden other/y".split(" ")) {
      write(name, "");
    }
    assertEquals(List.of("first", "search.scenario", "scenarios/a/b.c", "found/x", "search"),
        scenarios(Map.of()).names());
  }

  @Test
  public void findingsReplaceNoFileAndAreSavedOnce() throws IOException {
    Path first = write("found/bug", "a");
    for (int i = 0; i < 2; i++) {
      assertEquals(first.resolveSibling("bug.2.scenario"),
          scenarios(Map.of()).save(write("new/bug", "b")));
    }
    assertEquals("a", Files.readString(first));
  }

  @Test
  public void mistakesInTheEnvironmentAreExplained() {
    assertSearchFails(Map.of("PATH", folder.getRoot().toString()), "not on the PATH.\nInstall");
    assertSearchFails(Map.of("WAVETANK", "./nothing"), "$WAVETANK is ./nothing, which");
    assertSearchFails(Map.of("WAVETANK", "/bin/sh", "WAVETANK_SEEDS", "1..5"), "number of seeds");
  }
}
