package wavetank.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.AssumptionViolatedException;
import org.junit.runner.Description;
import org.junit.runner.notification.RunNotifier;
import org.junit.runners.ParentRunner;
import org.junit.runners.model.InitializationError;
import org.junit.runners.model.Statement;
import wavetank.Scenarios;

/**
 * Makes each test of {@link Scenarios} a test of JUnit 4, or of JUnit 5's vintage engine.
 *
 * <pre>
 * &#64;RunWith(ScenarioRunner.class)
 * &#64;ScenarioRunner.Engine(Main.class)
 * public class EngineTest {}
 * </pre>
 *
 * <p>{@code mvn test -Dtest='EngineTest#first'} selects first.scenario.
 */
public final class ScenarioRunner extends ParentRunner<String> {
  /** Names the engine of a test class. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  public @interface Engine {
    /** The class whose main() calls Wavetank.run(). */
    Class<?> value();

    /** The folder with the scenarios, from the working directory of the tests. */
    String folder() default "";

    /** The search runs the seeds from 1 to this, or to $WAVETANK_SEEDS. */
    int seeds() default Scenarios.DEFAULT_SEEDS;
  }

  private final Scenarios scenarios;

  /** JUnit calls this with the class that names this runner. */
  public ScenarioRunner(Class<?> test) throws InitializationError {
    super(test);
    Engine engine = test.getAnnotation(Engine.class);
    if (engine == null) {
      throw new InitializationError(test.getName() + " needs @ScenarioRunner.Engine(Main.class)");
    }
    scenarios = new Scenarios(Path.of(engine.folder()), engine.value(), engine.seeds());
  }

  @Override
  protected List<String> getChildren() {
    return scenarios.names().stream().filter(this::isSelected).toList();
  }

  /**
   * Applies an option such as {@code -Dtest='EngineTest#first+found/*'}. Surefire itself selects
   * only among the methods of a class, and a scenario is none.
   */
  private boolean isSelected(String name) {
    Class<?> test = getTestClass().getJavaClass();
    boolean isClassNamed = false;
    for (String selection : System.getProperty("test", "").split(",")) {
      String[] parts = selection.strip().split("#", 2);
      if (!matches(parts[0], test.getSimpleName()) && !matches(parts[0], test.getName())) {
        continue;
      }
      isClassNamed = true;
      if (parts.length == 1 || Stream.of(parts[1].split("\\+")).anyMatch(p -> matches(p, name))) {
        return true;
      }
    }
    return !isClassNamed;
  }

  private static boolean matches(String pattern, String name) {
    return FileSystems.getDefault().getPathMatcher("glob:" + pattern).matches(Path.of(name));
  }

  @Override
  protected Description describeChild(String name) {
    return Description.createTestDescription(getTestClass().getJavaClass(), name);
  }

  @Override
  protected void runChild(String name, RunNotifier notifier) {
    Statement test = new Statement() {
      @Override
      public void evaluate() throws Exception {
        Optional<String> notApplicable = scenarios.run(name);
        if (notApplicable.isPresent()) {
          throw new AssumptionViolatedException(notApplicable.get());
        }
      }
    };
    runLeaf(test, describeChild(name), notifier);
  }
}
