package wavetank.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    return scenarios.names();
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
