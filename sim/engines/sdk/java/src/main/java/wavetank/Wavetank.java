package wavetank;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.logging.Level;

/**
 * Lets Wavetank run a Raft library of yours.
 *
 * <p>Wavetank starts this program and is its network, its disks, its clock and its clients. It writes
 * a call as one line of JSON; this package has your {@link Server} do it and writes what the server
 * answers. Nothing here needs to be changed.
 *
 * <p>What the program prints goes to standard error, where Wavetank shows it beside the call's event.
 * An exception that ends a call, a thread or a {@link #watch watched} future ends the program with its
 * stack. {@link Scenarios} runs scenarios as tests.
 */
public final class Wavetank {
    /** The version of this binding, which is that of Wavetank. */
    public static final String VERSION = "0.17.0";

    private static volatile long now;
    private static volatile boolean logs;
    private static Runnable switchLogging = () -> {};
    /** Of the node that is asked; null outside Wavetank's calls. */
    private static volatile Observations current;

    private final About about;
    private final Function<Node, Server> start;
    private final Map<String, Server> servers = new HashMap<>();
    private final Map<String, Observations> observations = new HashMap<>();
    private final Map<String, OwnFiles> files = new HashMap<>();

    Wavetank(About about, Function<Node, Server> start) {
        this.about = about;
        this.start = start;
    }

    /** The time on the clock of the node that is asked, in microseconds. */
    public static long now() {
        return now;
    }

    /**
     * An invariant of yours. If it does not hold, the run fails with the name as its cause. Outside
     * Wavetank's calls it throws an AssertionError instead.
     */
    public static void always(String name, boolean condition) {
        always(name, condition, "");
    }

    /** The same with a detail for the report. */
    public static void always(String name, boolean condition, String detail) {
        if (condition) {
            return;
        }
        Observations observed = current;
        if (observed == null) {
            throw new AssertionError(detail.isEmpty() ? name : name + ": " + detail);
        }
        observed.violated(name, detail);
    }

    /**
     * Marks a situation of {@link About#sometimes} as reached. A search lists those that no run reached.
     * Outside Wavetank's calls it does nothing.
     */
    public static void sometimes(String name) {
        Observations observed = current;
        if (observed != null) {
            observed.reached(name);
        }
    }

    /**
     * Fails the engine if this future of the current node ends with an exception, which an executor would
     * keep to itself. A cancellation is no failure.
     *
     * @return the future
     */
    public static <T extends Future<?>> T watch(T future) {
        Observations observed = current;
        if (observed != null) {
            observed.watch(future);
        }
        return future;
    }

    /** Whether the run keeps what the library prints. A search does so only for a finding. */
    public static boolean isLogging() {
        return logs;
    }

    /**
     * Shows the records of java.util.logging and System.Logger from this level on beside their events.
     * Unless {@link #isLogging}, only SEVERE ones are formatted. For SLF4J, add slf4j-jdk14 to the class
     * path, in the version of slf4j-api. Call it once, before {@link #run}.
     */
    public static void connectLogging(Level level) {
        switchLogging = LogLines.connect(level);
        switchLogging.run();
    }

    /**
     * Answers Wavetank until it has no more to ask.
     *
     * @param args of main(); with `--calls FILE` those calls that --engine-log FILE has kept, for a
     *     debugger
     * @param start makes the server of a node that starts
     * @param none leave this out; its type shows the server's class before there is a node
     */
    @SafeVarargs
    @SuppressWarnings("varargs")
    public static <S extends Server> void run(String[] args, About about, Function<Node, S> start, S... none) {
        about.can.addAll(Capabilities.of(none.getClass().getComponentType()));
        PrintStream answers = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        System.setOut(System.err); // what the library prints is none of our answers
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail("a thread failed", error));
        Wavetank engine = new Wavetank(about, start::apply);
        try (BufferedReader calls = calls(args)) {
            if (about.can.contains("syncs") && !about.cannot.contains("syncs")) {
                OwnFiles.announcer = file -> {
                    StringBuilder line = new StringBuilder();
                    Json.write(Map.of("sync", file), line);
                    answers.append(line.append('\n')).flush();
                    calls.readLine();
                };
            }
            for (String line = calls.readLine(); line != null; line = calls.readLine()) {
                if (line.startsWith("> {\"call\":\"start\"") && line.contains(",\"folder\":")) {
                    System.err.println("--calls cannot replay a run with own files, because its folders are gone");
                    System.exit(1);
                }
                if (!line.startsWith("<")) { // else it was answered when the calls were kept
                    StringBuilder answer = new StringBuilder();
                    Json.write(engine.answer(line.substring(line.indexOf('{'))), answer);
                    System.out.flush();
                    System.err.flush();
                    answers.append(answer.append('\n')).flush();
                }
            }
        } catch (IOException error) {
            throw new IllegalStateException(error);
        }
    }

    /**
     * Does nothing. `wavetank replay --debug` calls it just before the chosen call, so set your IDE's
     * breakpoint here.
     */
    public static void debugStop() {}

    private static BufferedReader calls(String[] args) throws IOException {
        if (args.length > 1 && args[0].equals("--calls")) {
            return Files.newBufferedReader(Path.of(args[1]));
        }
        Path in = Path.of("/proc/self/fd/0");
        if (Files.isSymbolicLink(in) && Files.readSymbolicLink(in).startsWith("/dev/pts")) {
            System.err.println("Wavetank runs this program: wavetank run --engine \"java @engine\" SCENARIO");
            System.exit(1);
        }
        return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    }

    private static void fail(String what, Throwable error) {
        error.printStackTrace();
        System.err.printf("%s: %s%n", what, error);
        System.exit(1);
    }

    private Map<String, Object> answer(String line) {
        Call call = new Call(Json.read(line));
        if (call.yes("@stop")) {
            debugStop();
        }
        try {
            return answer(call);
        } catch (Throwable error) {
            String node = call.text("node");
            fail((node.isEmpty() ? "the program" : node) + " failed at the call '" + call.text("call") + "'", error);
            return Map.of();
        }
    }

    /** Throws whatever ended the call or a watched future. */
    Map<String, Object> answer(Call call) throws Throwable {
        String node = call.text("node");
        Answer answer = new Answer();
        now = call.number("now");
        StorageErrors.begin(call);
        current = new Observations(); // dropped, unless the node runs after this call
        try {
            switch (call.text("call")) {
                case "hello" -> {
                    return about.greeting();
                }
                case "stop" -> stop(node);
                case "reset" -> {
                    List<String> running = new ArrayList<>(servers.keySet());
                    running.forEach(this::stop);
                    about.forgetRun.run();
                }
                case "force_config" -> forceConfig(call, answer);
                case "status" -> answer.fields.put("status", servers.get(node).status());
                case "start" -> {
                    observations.put(node, current);
                    files.put(node, call.text("folder").isEmpty() ? null : new OwnFiles(call.text("folder")));
                    OwnFiles.current = files.get(node);
                    setLogging(call.yes("log"));
                    servers.put(node, start.apply(call.node()));
                    complete(call, answer);
                    current.report(answer);
                }
                default -> {
                    current = observations.get(node);
                    OwnFiles.current = files.get(node);
                    ask(servers.get(node), call, answer);
                    if (!(about.can.contains("busy") && call.yes("more"))) {
                        complete(call, answer);
                    }
                    current.report(answer);
                }
            }
        } catch (Exception | AssertionError error) {
            if (!StorageErrors.excusesException()) {
                throw error;
            }
            StorageErrors.halt(error.toString());
            answer = new Answer();
        } finally {
            current = null;
        }
        OwnFiles.endCall(answer);
        StorageErrors.report(answer);
        String mistake = undeclaredUse(call);
        return mistake == null ? answer.fields : Map.of("failed", mistake, "mistake", true);
    }

    /** Null if the node has used only what the greeting has, or what is turned off. */
    private String undeclaredUse(Call call) {
        Server server = servers.get(call.text("node"));
        if (server == null) {
            return null;
        }
        Map<String, String> uses = new LinkedHashMap<>();
        if (call.text("call").equals("start")) { // run() may have seen only the type Server
            Capabilities.of(server.getClass()).forEach(word -> uses.put(word, "the server has a method for " + word));
        }
        if (StorageErrors.hasAsked()) {
            uses.put("storage_errors", "the store calls writeFails() or readFails()");
        }
        OwnFiles own = files.get(call.text("node"));
        if (own != null && own.hasSynced) {
            uses.put("syncs", "the store calls OwnFiles.sync()");
        }
        return uses.entrySet().stream()
                .map(use -> Capabilities.mistakeOfUsing(about, use.getKey(), use.getValue()))
                .filter(Objects::nonNull).findFirst().orElse(null);
    }

    private void complete(Call call, Answer answer) {
        Server server = servers.get(call.text("node"));
        server.answer(answer);
        if (OwnFiles.current != null) {
            OwnFiles.current.follow(server.stored(), call);
        }
    }

    private void forceConfig(Call call, Answer answer) {
        setLogging(call.yes("log"));
        try {
            answer.forced(about.forceConfig.apply(call.node(), call.members("forced")));
        } catch (Refusal why) {
            answer.fields.put("refused", why.getMessage());
        }
    }

    private static void setLogging(boolean on) {
        if (on != logs) {
            logs = on;
            switchLogging.run();
        }
    }

    private void stop(String node) {
        observations.remove(node);
        Server server = servers.remove(node);
        if (server != null) {
            server.onStop();
        }
    }

    private void ask(Server server, Call call, Answer answer) {
        String refusal = "ignored";
        try {
            switch (call.text("call")) {
                case "receive" -> server.receive(call.message(about));
                case "timer" -> server.timer(RaftTimer.valueOf(call.text("timer").toUpperCase(Locale.ROOT)));
                case "written" -> {
                    for (long i = call.number("writes"); i > 0; i--) {
                        server.written(call.id("last"));
                    }
                }
                case "wake" -> server.wake();
                // generated:calls
                case "campaign" -> server.campaign();
                case "step_down" -> server.stepDown();
                case "shutdown" -> server.shutdown();
                // generated:end
                case "snapshot" -> server.snapshot(call.snapshot());
                default -> {
                    refusal = "refused";
                    request(server, call);
                }
            }
        } catch (Refusal why) {
            answer.fields.put(refusal, why.getMessage());
        }
    }

    private static void request(Server server, Call call) {
        long ticket = call.number("ticket");
        switch (call.text("call")) {
            case "propose" -> server.proposeWithTicket(ticket, call.text("data").getBytes(StandardCharsets.UTF_8));
            case "transfer" -> server.transfer(call.text("to"));
            case "read" -> server.read(ticket, call.yes("lease"));
            case "change" ->
                server.change(ticket, call.text("change"), call.text("who"), call.members("members"));
            default -> throw new IllegalArgumentException("a call that is not known here");
        }
    }
}
