package wavetank;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The errors that a scenario has ordered for the store of the current node. List storage_errors in
 * {@link About#can}.
 *
 * <p>An exception that ends the call is a legal stop of the node, and no crash of the engine, if
 * the calling thread has got such an error and has neither sent nor written since.
 */
public final class StorageErrors {
  private static final List<Map<String, Object>> ACTIONS = new ArrayList<>();
  private static final Set<Thread> FAILED_THREADS = new HashSet<>();
  private static long writes;
  private static long reads;
  private static String whyHalts;
  private static boolean hasAsked;

  private StorageErrors() {}

  /**
   * Call this first in each method of the store that writes. If it returns true, store nothing, and
   * throw the library's exception.
   *
   * @param what names that method in reports
   */
  public static synchronized boolean writeFails(String what) {
    hasAsked = true;
    return takeWriteError(what);
  }

  static synchronized boolean takeWriteError(String what) {
    if (writes == 0) {
      return false;
    }
    writes--;
    return take("write", what);
  }

  /** Like writeFails, for a method that reads entries or a snapshot. */
  public static synchronized boolean readFails(String what) {
    hasAsked = true;
    if (reads == 0) {
      return false;
    }
    reads--;
    return take("read", what);
  }

  /**
   * The library has given up after a storage error. Its node crashes when this call ends, and the
   * run goes on. If the answer has no {@link Answer#state}, its writes and messages are left out.
   */
  public static synchronized void halt(String why) {
    whyHalts = why;
  }

  private static boolean take(String op, String what) {
    ACTIONS.add(new TreeMap<>(Map.of("do", "storage_error", "op", op, "what", what)));
    FAILED_THREADS.add(Thread.currentThread());
    return true;
  }

  static synchronized void begin(Call call) {
    Call due = call.inner("storage_errors");
    writes = due.number("writes");
    reads = due.number("reads");
    ACTIONS.clear();
    FAILED_THREADS.clear();
    whyHalts = null;
    hasAsked = false;
  }

  /** Whether the store has called writeFails or readFails in this call. */
  static synchronized boolean hasAsked() {
    return hasAsked;
  }

  /** The current thread sends or writes. */
  static synchronized void goOn() {
    FAILED_THREADS.remove(Thread.currentThread());
  }

  /** Whether an exception in the current thread only stops the node. */
  static synchronized boolean excusesException() {
    return FAILED_THREADS.contains(Thread.currentThread());
  }

  /** The errors come first, because a write can succeed only after the last failed one. */
  static synchronized void report(Answer answer) {
    answer.addFirst(ACTIONS);
    if (whyHalts != null) {
      Map<String, Object> action = answer.add("halt");
      action.put("why", whyHalts);
      action.put("abrupt", !answer.fields.containsKey("role"));
    }
    writes = 0;
    reads = 0;
  }
}
