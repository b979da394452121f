import org.junit.runner.RunWith;
import wavetank.junit.ScenarioRunner;

/** One test for each scenario at the top, in scenarios/ and in found/, and a short search. */
@RunWith(ScenarioRunner.class)
@ScenarioRunner.Engine(Main.class)
public class EngineTest {}
