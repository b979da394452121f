import io.microraft.RaftConfig;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.task.PreVoteTimeoutTask;
import io.microraft.impl.task.TransferLeadershipTask;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import wavetank.Wavetank;

/**
 * A node's executor and clock.
 *
 * <p>The library counts heartbeats in whole seconds, so its default period stands for one simulated heartbeat.
 * The clock always follows the simulator's. Scheduled tasks follow the simulator's two timers instead,
 * so that a scenario decides which node times out, and when.
 */
final class Tasks extends Clock implements RaftNodeExecutor {
    private static final long HEARTBEAT_MILLIS = RaftConfig.DEFAULT_LEADER_HEARTBEAT_PERIOD_SECS * 1000;
    /** The library takes time 0 for the last heartbeat of a new node, so time 0 must be long ago. */
    private static final long EPOCH_MILLIS = 1_000_000_000_000L;

    private record Task(long due, long number, Runnable run) {}

    private final Queue<Runnable> now = new ArrayDeque<>();
    private final Queue<Runnable> flushes = new ArrayDeque<>();
    private final PriorityQueue<Task> later =
            new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
    private final long heartbeat;
    /** Sends a leader's heartbeats, and starts a follower's pre-vote. */
    private Runnable periodic = () -> {};
    /** Repeats the latest pre-vote or election, unless it has ended. */
    private Runnable retry = () -> {};
    private long scheduled;
    private long scheduleMillis;
    private boolean inHeartbeat;

    Tasks(long heartbeat) {
        this.heartbeat = heartbeat;
    }

    /** Runs all tasks that wait for no timer. An exception of a task fails the engine. */
    void run() {
        while (!now.isEmpty()) {
            now.poll().run();
        }
    }

    /** Call this only when every write is durable, because a leader then counts its own log. */
    void runFlushes() {
        now.addAll(flushes);
        flushes.clear();
        run();
    }

    void electionTimeout() {
        execute(retry);
        execute(periodic);
        run();
    }

    /** Runs the tasks of one heartbeat period. */
    void heartbeat(boolean leads) {
        long end = scheduleMillis + HEARTBEAT_MILLIS;
        inHeartbeat = true;
        while (isDueBy(end)) {
            Task task = later.poll();
            scheduleMillis = task.due;
            execute(task.run);
            run();
        }
        inHeartbeat = false;
        scheduleMillis = end;
        if (leads) {
            execute(periodic);
            run();
        }
    }

    /** Whether the next heartbeat period has a task, such as a follower's retry for a snapshot. */
    boolean needsHeartbeat() {
        return isDueBy(scheduleMillis + HEARTBEAT_MILLIS);
    }

    private boolean isDueBy(long millis) {
        return !later.isEmpty() && later.peek().due <= millis;
    }

    @Override
    public void execute(Runnable task) {
        now.add(task);
    }

    /** The library submits nothing but the flushes of its log. */
    @Override
    public void submit(Runnable task) {
        flushes.add(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        if (task instanceof HeartbeatTask) {
            periodic = task;
        } else if (task instanceof PreVoteTimeoutTask || task instanceof LeaderElectionTimeoutTask) {
            retry = task;
        } else {
            // The next heartbeat may come at once, which would waste one of a transfer's few attempts.
            boolean skipsHeartbeat = !inHeartbeat && task.getClass().getNestHost() == TransferLeadershipTask.class;
            long millis = unit.toMillis(delay) + (skipsHeartbeat ? HEARTBEAT_MILLIS : 0);
            later.add(new Task(scheduleMillis + millis, scheduled++, task));
        }
    }

    @Override
    public long millis() {
        return EPOCH_MILLIS + Wavetank.now() * HEARTBEAT_MILLIS / heartbeat;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }
}
