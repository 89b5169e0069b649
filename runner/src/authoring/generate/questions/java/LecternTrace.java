import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Records the values of a watched example. Each primitive type has a method, so no expression changes its type. */
public final class LecternTrace {
    private static final int MAX_EVENTS = 1500;
    private static final int MAX_VALUE_LENGTH = 60;

    /** Each event has a subject and a value. The value is empty if it is long or can't be shown. */
    static final List<String[]> events = new ArrayList<>();

    public static boolean see(String subject, boolean value) { add(subject, value); return value; }
    public static char see(String subject, char value) { add(subject, value); return value; }
    public static byte see(String subject, byte value) { add(subject, value); return value; }
    public static short see(String subject, short value) { add(subject, value); return value; }
    public static int see(String subject, int value) { add(subject, value); return value; }
    public static long see(String subject, long value) { add(subject, value); return value; }
    public static float see(String subject, float value) { add(subject, value); return value; }
    public static double see(String subject, double value) { add(subject, value); return value; }
    public static <T> T see(String subject, T value) { add(subject, value); return value; }

    /** Returns true if the example has taken too many steps, even if it caught the error. */
    static boolean isFull() {
        return events.size() >= MAX_EVENTS;
    }

    private static void add(String subject, Object value) {
        if (isFull()) {
            throw new Error("too many steps");
        }
        String text = show(value, 3);
        events.add(new String[] {subject, text == null || text.length() > MAX_VALUE_LENGTH ? "" : text});
    }

    /** Returns null for an object of the example's own classes, because showing it would run the example's code. */
    private static String show(Object value, int depth) {
        if (value == null) {
            return "null";
        }
        if (value instanceof Character) {
            return "'" + escape(value.toString()) + "'";
        }
        if (value instanceof String || value instanceof StringBuilder) {
            return '"' + escape(value.toString()).replace("\"", "\\\"") + '"';
        }
        if (value.getClass().getClassLoader() != null || depth == 0) {
            return null;
        }
        if (value instanceof Number || value instanceof Boolean) {
            return value.toString();
        }
        if (value instanceof Map.Entry) {
            String key = show(((Map.Entry<?, ?>) value).getKey(), depth);
            String entry = show(((Map.Entry<?, ?>) value).getValue(), depth);
            return key == null || entry == null ? null : key + "=" + entry;
        }
        if (value instanceof Map) {
            return join(((Map<?, ?>) value).entrySet().toArray(), new StringJoiner(", ", "{", "}"), depth);
        }
        Object members = value instanceof Collection ? ((Collection<?>) value).toArray() : value;
        return members.getClass().isArray() ? join(members, new StringJoiner(", ", "[", "]"), depth) : null;
    }

    private static String join(Object array, StringJoiner joined, int depth) {
        for (int index = 0; index < Array.getLength(array); index++) {
            String member = show(Array.get(array, index), depth - 1);
            if (member == null || joined.length() > MAX_VALUE_LENGTH) {
                return null;
            }
            joined.add(member);
        }
        return joined.toString();
    }

    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n").replace("\t", "\\t").replace("\0", "\\0");
    }
}
