package lectern;

/** Writes the strings in the driver's reports. */
final class Json {
    private static final int MAX_CHARS = 20_000;

    private Json() {}

    /** Returns a JSON string. A long text loses its end. */
    static String quote(String text) {
        StringBuilder json = new StringBuilder("\"");
        text.codePoints().limit(MAX_CHARS).forEach(character -> {
            if (character < ' ' || character == '"' || character == '\\') {
                json.append("\\u").append(Integer.toHexString(0x10000 + character).substring(1));
            } else {
                json.appendCodePoint(character);
            }
        });
        return json.append('"').toString();
    }
}
