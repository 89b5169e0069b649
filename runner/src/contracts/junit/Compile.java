package lectern;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles the submission in the working folder with the tests of one module.
 *
 * <p>The argument is the module's folder, and standard input lists the instructor's test files. The output is JSON with
 * the errors in the student's `work`, and those in each of the `tests`. A test file that doesn't compile is left out, so
 * that one missing method doesn't cost the points of the other files.
 */
public final class Compile {
    private static final Path HOME = Path.of("/opt/lectern/junit");
    private static final Path CLASSES = Path.of("/tmp/classes");
    private static final int MAX_ERRORS = 5;
    private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+([^\\s;]+)\\s*;");
    private static final Pattern IGNORED = Pattern.compile("(^|/)(\\.|__MACOSX/|module-info\\.java)|^(target|build)/");
    private static final Pattern TEST_FOLDER = Pattern.compile("^tests?/|(^|/)src/test/");
    private static final Pattern TEST_METHOD = Pattern.compile("(?m)^\\s*@(Parameterized)?Test\\b");
    private static final Pattern RESOURCE = Pattern.compile("(?:src/)?(?:main/|test/)?resources/(.+)");

    /** A source file. Unlike javac, this accepts a byte order mark, and comments in another encoding. */
    private static final class Source extends SimpleJavaFileObject {
        final String path;
        final String text;
        final boolean isTest;

        Source(String path, boolean isTest) throws IOException {
            super(Path.of(path).toUri(), Kind.SOURCE);
            this.path = path;
            this.text = new String(Files.readAllBytes(Path.of(path)), UTF_8).replace("\uFEFF", "");
            this.isTest = isTest;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }

        String qualifiedName() {
            Matcher declaration = PACKAGE.matcher(text);
            return (declaration.find() ? declaration.group(1) : "") + "." + Path.of(path).getFileName();
        }
    }

    public static void main(String[] arguments) throws IOException {
        String module = arguments[0];
        Set<String> testFiles = new String(System.in.readAllBytes(), UTF_8).lines().collect(Collectors.toSet());
        List<String> files;
        try (Stream<Path> all = Files.walk(Path.of(""))) {
            files = all.filter(Files::isRegularFile).map(Path::toString).sorted().collect(Collectors.toList());
        }
        copyResources(files, module);

        Collection<Source> sources = chooseSources(files, testFiles, module);
        StringJoiner work = new StringJoiner("\n");
        StringJoiner tests = new StringJoiner(",", "{", "}");
        while (!sources.isEmpty() && work.length() == 0) {
            Map<Source, List<String>> errors = compile(sources);
            if (errors.isEmpty()) {
                break;
            }

            errors.forEach((source, messages) -> {
                String text = messages.stream().limit(MAX_ERRORS).collect(Collectors.joining("\n"));
                if (source.isTest) {
                    tests.add(Json.quote(source.path) + ":" + Json.quote(text));
                } else {
                    work.add(text);
                }
            });
            sources.removeAll(errors.keySet());
        }

        System.out.write(("\n{\"work\":" + Json.quote(work.toString()) + ",\"tests\":" + tests + "}\n").getBytes(UTF_8));
        System.out.flush();
    }

    private static void copyResources(List<String> files, String module) throws IOException {
        Files.createDirectories(CLASSES);
        for (String file : files) {
            Matcher resource = RESOURCE.matcher(file.startsWith(module) ? file.substring(module.length()) : "");
            if (resource.matches()) {
                Path copy = CLASSES.resolve(resource.group(1));
                Files.createDirectories(copy.getParent());
                Files.copy(Path.of(file), copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Leaves out the student's own tests. Of two files for one class, takes the one in the usual place. */
    private static Collection<Source> chooseSources(List<String> files, Set<String> testFiles, String module)
            throws IOException {
        List<String> ordered = new ArrayList<>(files);
        ordered.removeIf(file -> !file.endsWith(".java") || IGNORED.matcher(file).find());
        ordered.sort(Comparator.comparing((String file) -> !testFiles.contains(file))
                .thenComparing(file -> !file.startsWith(module + "src/"))
                .thenComparing(file -> Path.of(file).getNameCount()));

        Map<String, Source> sources = new LinkedHashMap<>();
        for (String file : ordered) {
            Source source = new Source(file, testFiles.contains(file));
            boolean isNamedTest = file.contains("Test") && TEST_METHOD.matcher(source.text).find();
            if (source.isTest || !(isNamedTest || TEST_FOLDER.matcher(file).find())) {
                sources.putIfAbsent(source.qualifiedName(), source);
            }
        }
        return sources.values();
    }

    private static Map<Source, List<String>> compile(Collection<Source> sources) throws IOException {
        List<String> options = new ArrayList<>(Files.readAllLines(HOME.resolve("options")));
        options.addAll(List.of("-d", CLASSES.toString(), "-cp", Files.readString(HOME.resolve("libraries"))));
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        ToolProvider.getSystemJavaCompiler().getTask(null, null, diagnostics, options, null, sources).call();

        Map<Source, List<String>> errors = new LinkedHashMap<>();
        for (Diagnostic<? extends JavaFileObject> error : diagnostics.getDiagnostics()) {
            if (error.getKind() != Diagnostic.Kind.ERROR) {
                continue;
            }
            if (!(error.getSource() instanceof Source)) {
                throw new IOException(error.toString());
            }

            Source source = (Source) error.getSource();
            List<String> messages = errors.computeIfAbsent(source, key -> new ArrayList<>());
            String message = error.getMessage(Locale.ROOT);
            if (!source.isTest) {
                messages.add(error.toString().replace(source.getName(), source.path));
            } else if (messages.stream().noneMatch(earlier -> earlier.endsWith(message))) {
                // The test's code is not quoted, because it may be hidden.
                messages.add(Path.of(source.path).getFileName() + ":" + error.getLineNumber() + ": error: " + message);
            }
        }
        return errors;
    }
}
