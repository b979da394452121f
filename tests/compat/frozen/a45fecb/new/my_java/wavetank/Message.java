package wavetank;

import java.util.Map;

/**
 * What another node has sent.
 *
 * @param raw the library's own bytes, as they were given to {@link Answer#send}
 * @param values what {@link About#message} names, where there are no bytes: it was sent without, or a
 *     scenario made it up
 */
public record Message(String from, String type, long term, byte[] raw, Map<String, Object> values) {}
