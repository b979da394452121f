package wavetank;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Lets Wavetank run a Raft library of yours.
 *
 * <p>Wavetank starts this program and is its network, its disks, its clock and its clients. It writes
 * a call as one line of JSON; this package has your {@link Server} do it and writes what the server
 * answers. Nothing here needs to be changed.
 *
 * <p>What the program prints goes to standard error, where Wavetank shows it when something went
 * wrong.
 */
public final class Wavetank {
    private static long now;

    private final About about;
    private final Function<Node, Server> start;
    private final Map<String, Server> servers = new HashMap<>();

    private Wavetank(About about, Function<Node, Server> start) {
        this.about = about;
        this.start = start;
    }

    /** The time on the clock of the node that is asked, in microseconds. */
    public static long now() {
        return now;
    }

    /**
     * Answers Wavetank until it has no more to ask.
     *
     * @param args of main(); with `--calls FILE` those calls that --engine-log FILE has kept, for a
     *     debugger
     * @param start makes the server of a node that starts
     */
    public static void run(String[] args, About about, Function<Node, Server> start) {
        PrintStream answers = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        System.setOut(System.err); // what the library prints is none of our answers
        Wavetank engine = new Wavetank(about, start);
        try (BufferedReader calls = calls(args)) {
            for (String line = calls.readLine(); line != null; line = calls.readLine()) {
                if (!line.startsWith("<")) { // else it was answered when the calls were kept
                    StringBuilder answer = new StringBuilder();
                    Json.write(engine.answer(line.substring(line.indexOf('{'))), answer);
                    answers.append(answer.append('\n')).flush();
                }
            }
        } catch (IOException error) {
            throw new IllegalStateException(error);
        }
    }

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

    private Map<String, Object> answer(String line) {
        Call call = new Call(Json.read(line));
        String node = call.text("node");
        Answer answer = new Answer();
        now = call.number("now");
        try {
            switch (call.text("call")) {
                case "hello" -> {
                    return about.greeting();
                }
                case "stop" -> servers.remove(node);
                case "reset" -> {
                    servers.clear();
                    about.forgetRun.run();
                }
                case "start" -> {
                    servers.put(node, start.apply(call.node()));
                    servers.get(node).answer(answer);
                }
                default -> {
                    ask(servers.get(node), call, answer);
                    if (!(about.can.contains("busy") && call.yes("more"))) {
                        servers.get(node).answer(answer);
                    }
                }
            }
        } catch (RuntimeException | Error error) {
            error.printStackTrace();
            System.err.printf("%s failed at the call '%s': %s%n", node.isEmpty() ? "the program" : node,
                    call.text("call"), error);
            System.exit(1);
        }
        return answer.fields;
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
                case "campaign" -> server.campaign();
                case "step_down" -> server.stepDown();
                case "shutdown" -> server.shutdown();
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
            case "propose" -> server.propose(call.text("data").getBytes(StandardCharsets.UTF_8));
            case "transfer" -> server.transfer(call.text("to"));
            case "read" -> server.read(ticket, call.yes("lease"));
            case "change" ->
                server.change(ticket, call.text("change"), call.text("who"), call.members("members"));
            default -> throw new IllegalArgumentException("a call that is not known here");
        }
    }
}
