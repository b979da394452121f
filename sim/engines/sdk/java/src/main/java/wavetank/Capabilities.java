package wavetank;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/** Derives an adapter's capabilities from its methods, and notices an undeclared use. */
final class Capabilities {
  /** The optional methods of a Server that need no word in the greeting. */
  private static final List<String> WITHOUT_WORD = List.of("wake", "onStop", "stored");

  private Capabilities() {}

  /** The words for the optional methods that this class implements. */
  static List<String> of(Class<?> server) {
    TreeSet<String> words = new TreeSet<>();
    for (Method optional : Server.class.getMethods()) {
      if (optional.isDefault()
          && !WITHOUT_WORD.contains(optional.getName())
          && overrides(server, optional)) {
        words.add(wordOf(optional.getName()));
      }
    }
    return List.copyOf(words);
  }

  /** The adapter's mistake if it uses this capability, or null if it has declared it. */
  static String mistakeOfUsing(About about, String word, String use) {
    if (about.can.contains(word) || about.cannot.contains(word)) {
      return null;
    }
    return use + "; list \"" + word + "\" in About.can(), or in cannot() to turn that check off";
  }

  private static boolean overrides(Class<?> server, Method optional) {
    try {
      return server.getMethod(optional.getName(), optional.getParameterTypes()).getDeclaringClass()
          != Server.class;
    } catch (NoSuchMethodException error) {
      throw new IllegalArgumentException(server + " is no Server", error);
    }
  }

  private static String wordOf(String method) {
    if (method.equals("proposeWithTicket")) {
      return "answers";
    }
    return method.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
  }
}
