package wavetank;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** The assertions and watched futures of one node. Any thread may add to them during a call. */
final class Observations {
  private final Map<String, String> violated = new LinkedHashMap<>();
  private final Set<String> reached = new LinkedHashSet<>();
  private final List<Future<?>> watched = new ArrayList<>();

  synchronized void violated(String name, String detail) {
    violated.putIfAbsent(name, detail);
  }

  synchronized void reached(String name) {
    reached.add(name);
  }

  synchronized void watch(Future<?> future) {
    watched.add(future);
  }

  /** Moves the assertions to the answer. Throws the exception of a future that has failed. */
  synchronized void report(Answer answer) throws Throwable {
    for (var futures = watched.iterator(); futures.hasNext(); ) {
      Future<?> future = futures.next();
      if (future.isDone()) {
        futures.remove();
        rethrow(future);
      }
    }
    for (String name : reached) {
      answer.add("sometimes").put("name", name);
    }
    for (Map.Entry<String, String> violation : violated.entrySet()) {
      Map<String, Object> action = answer.add("always");
      action.put("name", violation.getKey());
      action.put("holds", false);
      if (!violation.getValue().isEmpty()) {
        action.put("detail", violation.getValue());
      }
    }
    reached.clear();
    violated.clear();
  }

  private static void rethrow(Future<?> done) throws Throwable {
    try {
      if (!done.isCancelled()) {
        done.get();
      }
    } catch (ExecutionException failure) {
      throw failure.getCause() == null ? failure : failure.getCause();
    }
  }
}
