package wavetank;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Lines of JSON, as far as Wavetank writes them: a value is a Map, List, String, Long or Boolean. */
final class Json {
    private final String line;
    private int at;

    private Json(String line) {
        this.line = line;
    }

    // ---- reading ----

    @SuppressWarnings("unchecked")
    static Map<String, Object> read(String line) {
        return (Map<String, Object>) new Json(line).value();
    }

    private boolean takes(char c) {
        while (line.charAt(at) == ' ') {
            at++;
        }
        if (line.charAt(at) != c) {
            return false;
        }
        at++;
        return true;
    }

    private Object value() {
        if (takes('{')) {
            Map<String, Object> object = new LinkedHashMap<>();
            while (!takes('}')) {
                takes(',');
                takes('"');
                String name = text();
                takes(':');
                object.put(name, value());
            }
            return object;
        }
        if (takes('[')) {
            List<Object> list = new ArrayList<>();
            while (!takes(']')) {
                takes(',');
                list.add(value());
            }
            return list;
        }
        if (takes('"')) {
            return text();
        }
        int from = at;
        while (at < line.length() && Character.isLetterOrDigit(line.charAt(at))) {
            at++;
        }
        String word = line.substring(from, at);
        return switch (word) {
            case "true" -> true;
            case "false" -> false;
            default -> Long.parseLong(word);
        };
    }

    private String text() {
        int end = line.indexOf('"', at);
        if (line.lastIndexOf('\\', end) < at) {
            String plain = line.substring(at, end);
            at = end + 1;
            return plain;
        }
        StringBuilder out = new StringBuilder();
        for (char c = line.charAt(at++); c != '"'; c = line.charAt(at++)) {
            out.append(c == '\\' ? escaped(line.charAt(at++)) : c);
        }
        return out.toString();
    }

    private char escaped(char c) {
        if (c != 'u') {
            int which = "bfnrt".indexOf(c);
            return which < 0 ? c : "\b\f\n\r\t".charAt(which);
        }
        at += 4;
        return (char) Integer.parseInt(line.substring(at - 4, at), 16);
    }

    // ---- writing ----

    static void write(Object value, StringBuilder out) {
        if (value instanceof Map<?, ?> map) {
            char before = '{';
            for (Map.Entry<?, ?> field : map.entrySet()) {
                out.append(before);
                quote((String) field.getKey(), out);
                out.append(':');
                write(field.getValue(), out);
                before = ',';
            }
            out.append(map.isEmpty() ? "{}" : "}");
        } else if (value instanceof List<?> list) {
            char before = '[';
            for (Object item : list) {
                out.append(before);
                write(item, out);
                before = ',';
            }
            out.append(list.isEmpty() ? "[]" : "]");
        } else if (value instanceof byte[] bytes) {
            out.append('"').append(Base64.getEncoder().encodeToString(bytes)).append('"');
        } else if (value instanceof Long || value instanceof Integer || value instanceof Boolean) {
            out.append(value);
        } else if (value instanceof String || value instanceof EntryId) {
            quote(value.toString(), out);
        } else if (value instanceof Entry entry) {
            write(fields(entry), out);
        } else if (value instanceof Members members) {
            write(fields(members), out);
        } else {
            throw new IllegalArgumentException("an answer cannot hold " + value);
        }
    }

    static void putExtra(Map<String, Object> fields, byte[] extra) {
        if (extra.length > 0) {
            fields.put("extra", extra);
        }
    }

    private static Map<String, Object> fields(Entry entry) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("term", entry.term());
        putExtra(fields, entry.extra());
        if (entry.kind() == Entry.Kind.COMMAND) {
            fields.put("data", new String(entry.data(), StandardCharsets.UTF_8));
            return fields;
        }
        fields.put("kind", entry.kind().name().toLowerCase(Locale.ROOT));
        if (entry.kind() == Entry.Kind.CONFIG) {
            fields.put("data", entry.data());
        }
        if (entry.members() != null) {
            fields.put("members", entry.members());
        }
        return fields;
    }

    private static Map<String, Object> fields(Members members) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("voters", members.voters());
        fields.put("outgoing", members.outgoing());
        fields.put("learners", members.learners());
        fields.put("manual_leave", members.manualLeave());
        return fields;
    }

    private static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ') {
                out.append(String.format("\\u%04x", (int) c));
            } else if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }
}
