package wavetank;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Prints the records of java.util.logging to standard error, without the real time. */
final class LogLines extends Handler {
  private final SimpleFormatter formatter = new SimpleFormatter();

  /** Replaces the root logger's handlers. Returns what adapts its level to the current run. */
  static Runnable connect(Level level) {
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    root.addHandler(new LogLines());
    return () -> root.setLevel(Wavetank.isLogging() ? level : Level.SEVERE);
  }

  @Override
  public void publish(LogRecord line) {
    String logger = line.getLoggerName() == null ? "" : line.getLoggerName();
    String source = logger.substring(logger.lastIndexOf('.') + 1);
    System.err.println(line.getLevel() + " " + source + ": " + formatter.formatMessage(line));
    if (line.getThrown() != null) {
      line.getThrown().printStackTrace();
    }
  }

  @Override
  public void flush() {
    System.err.flush();
  }

  @Override
  public void close() {}
}
