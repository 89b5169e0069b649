import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.*;
import com.sun.source.util.*;
import java.io.*;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.util.*;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.tools.*;

/**
 * Parses and runs examples for `machine.py`. One virtual machine serves a whole page, because javac starts slowly.
 *
 * <p>A request is a line with `parse` or `run`, and a program in Base64. Its reply is a line of JSON.
 */
public final class LecternExamples {
    private static final int MAX_OUTPUT_BYTES = 1000;
    private static final long MAX_CPU_NANOS = 1_000_000_000L;
    private static final long MAX_WALL_NANOS = 20_000_000_000L;

    private static final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private static final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);
    private static final PrintStream replies = System.out;

    public static void main(String[] args) throws Exception {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        System.setIn(new ByteArrayInputStream(new byte[0]));

        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] words = line.split(" ");
            String program = new String(Base64.getDecoder().decode(words[1]), UTF_8);
            replies.println(words[0].equals("parse") ? parse(program) : run(program));
            replies.flush();
        }
    }

    private static JavacTask task(String program, JavaFileManager manager, DiagnosticCollector<FileObject> problems) {
        URI uri = URI.create("string:///Example.java");
        JavaFileObject source = new SimpleJavaFileObject(uri, JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoresErrors) {
                return program;
            }

            /** Notes put several public classes together. */
            @Override
            public boolean isNameCompatible(String name, Kind kind) {
                return !name.endsWith("-info");
            }
        };
        // Concatenation through invokedynamic is slow to start.
        List<String> options = Arrays.asList("-proc:none", "-Xlint:none", "-XDstringConcat=inline");
        return (JavacTask) compiler.getTask(null, manager, problems, options, null, Arrays.asList(source));
    }

    /** Returns each node's kind, name, start, end and depth, in pre-order. Returns null after a syntax error. */
    private static String parse(String program) throws IOException {
        DiagnosticCollector<FileObject> problems = new DiagnosticCollector<>();
        JavacTask task = task(program, files, problems);
        CompilationUnitTree unit = task.parse().iterator().next();
        if (problems.getDiagnostics().stream().anyMatch(it -> it.getKind() == Diagnostic.Kind.ERROR)) {
            return "null";
        }

        SourcePositions places = Trees.instance(task).getSourcePositions();
        StringJoiner nodes = new StringJoiner(",", "[", "]");
        new TreeScanner<Void, Integer>() {
            @Override
            public Void scan(Tree node, Integer depth) {
                if (node == null) {
                    return null;
                }
                String place = places.getStartPosition(unit, node) + "," + places.getEndPosition(unit, node);
                String kind = quote(node.getKind().name());
                nodes.add("[" + kind + "," + quote(name(node)) + "," + place + "," + depth + "]");
                return super.scan(node, depth + 1);
            }
        }.scan(unit, 0);
        return nodes.toString();
    }

    private static CharSequence name(Tree node) {
        switch (node.getKind()) {
            case IDENTIFIER: return ((IdentifierTree) node).getName();
            case MEMBER_SELECT: return ((MemberSelectTree) node).getIdentifier();
            case METHOD: return ((MethodTree) node).getName();
            case VARIABLE: return ((VariableTree) node).getName();
            default: return node instanceof ClassTree ? ((ClassTree) node).getSimpleName() : "";
        }
    }

    /** Returns the program's output and its events. Returns null if it doesn't compile, and false if it fails. */
    private static String run(String program) throws Exception {
        Classes classes = new Classes();
        boolean compiles = task(program, classes.collector(), new DiagnosticCollector<>()).call();
        Method main = compiles ? classes.findMain() : null;
        if (main == null) {
            return "null";
        }

        Output output = new Output();
        System.setOut(new PrintStream(output, true, "UTF-8"));
        System.setErr(new PrintStream(new Output(), true, "UTF-8"));
        LecternTrace.events.clear();
        if (!finishes(main) || LecternTrace.isFull()) {
            return "false";
        }

        StringJoiner events = new StringJoiner(",", "[", "]");
        LecternTrace.events.forEach(event -> events.add("[" + quote(event[0]) + "," + quote(event[1]) + "]"));
        return "[" + quote(output.bytes.toString("UTF-8")) + "," + events + "]";
    }

    /** A thread can't be stopped, so an endless example ends the virtual machine. */
    private static boolean finishes(Method main) throws InterruptedException {
        AtomicBoolean hasFinished = new AtomicBoolean();
        Thread thread = new Thread(() -> hasFinished.set(invoke(main)));
        long start = System.nanoTime();
        thread.start();

        for (thread.join(200); thread.isAlive(); thread.join(200)) {
            long cpu = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
            if (cpu > MAX_CPU_NANOS || System.nanoTime() - start > MAX_WALL_NANOS) {
                Runtime.getRuntime().halt(1);
            }
        }
        return hasFinished.get();
    }

    private static boolean invoke(Method main) {
        try {
            Object instance = null;
            if (!Modifier.isStatic(main.getModifiers())) {
                Constructor<?> constructor = main.getDeclaringClass().getDeclaredConstructor();
                constructor.setAccessible(true);
                instance = constructor.newInstance();
            }
            main.setAccessible(true);
            main.invoke(instance, main.getParameterCount() == 0 ? new Object[0] : new Object[] {new String[0]});
            return true;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError error) {
            return false;
        }
    }

    private static String quote(CharSequence text) {
        StringBuilder json = new StringBuilder("\"");
        text.chars().forEach(unit -> {
            boolean isPlain = unit >= ' ' && unit <= '~' && unit != '"' && unit != '\\';
            json.append(isPlain ? String.valueOf((char) unit) : String.format("\\u%04x", unit));
        });
        return json.append('"').toString();
    }

    /** Keeps the start of a program's output. */
    private static final class Output extends OutputStream {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public void write(int next) {
            if (bytes.size() < MAX_OUTPUT_BYTES) {
                bytes.write(next);
            }
        }
    }

    /** The classes of one example. Each example has its own, so no static field outlives it. */
    private static final class Classes extends ClassLoader {
        private final Map<String, ByteArrayOutputStream> compiled = new LinkedHashMap<>();

        JavaFileManager collector() {
            return new ForwardingJavaFileManager<JavaFileManager>(files) {
                @Override
                public JavaFileObject getJavaFileForOutput(
                        Location at, String name, JavaFileObject.Kind kind, FileObject from) {
                    return new SimpleJavaFileObject(URI.create("class:///output"), kind) {
                        @Override
                        public OutputStream openOutputStream() {
                            return compiled.computeIfAbsent(name, it -> new ByteArrayOutputStream());
                        }
                    };
                }
            };
        }

        /** Returns the only `main` method, or null if there are none or several. */
        Method findMain() throws ClassNotFoundException {
            List<Method> found = new ArrayList<>();
            for (String name : compiled.keySet()) {
                found.addAll(Arrays.asList(loadClass(name).getDeclaredMethods()));
            }
            found.removeIf(method -> !method.getName().equals("main"));
            return found.size() == 1 ? found.get(0) : null;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (!compiled.containsKey(name)) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = compiled.get(name).toByteArray();
            return defineClass(name, bytes, 0, bytes.length);
        }
    }
}
