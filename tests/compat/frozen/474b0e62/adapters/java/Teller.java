import java.util.*;
import java.util.function.Consumer;
import wavetank.*;

/** The engine "teller" (see ../check.sh), which uses the binding of 0.5.0. */
final class Teller implements Server {
    static final byte[] FORCED = {-1, 0, 1};

    public static void main(String[] args) {
        About about = new About("teller", "1").message("Hello", "last entry").can("answers").reset();
        Wavetank.run(args, about.forceConfig(Teller::force), Teller::new);
    }

    static Snapshot force(Node node, Members members) {
        if (members.voters().size() > 1) {
            throw new Refusal("it takes one voter");
        }
        List<Entry> log = node.disk().entries();
        long term = log.isEmpty() ? 0 : log.get(log.size() - 1).term();
        return new Snapshot(new EntryId(log.size(), term), members, new byte[0], FORCED);
    }

    private final String name;
    private final List<Consumer<Answer>> todo = new ArrayList<>();
    private long term, commit, last, ticket;
    private String vote;
    private byte digit;
    private boolean leads;

    Teller(Node node) {
        Snapshot kept = node.disk().snapshot();
        Wavetank.always("the snapshot has its bytes", kept == null || Arrays.equals(kept.extra(), FORCED));
        name = node.name();
        term = node.disk().term();
        vote = node.disk().vote();
        commit = kept == null ? 0 : kept.last().index();
        last = commit + node.disk().entries().size();
        todo.add(a -> a.startTimer(RaftTimer.ELECTION));
    }

    @Override
    public void receive(Message message) {
        throw new Refusal("it is alone");
    }

    @Override
    public void timer(RaftTimer timer) {
        term++;
        vote = name;
        leads = true;
        todo.add(a -> a.save(term, vote));
        todo.add(a -> a.append(++last, List.of(Entry.noop(term))));
    }

    @Override
    public void propose(byte[] data) {
        throw new AssertionError("proposeWithTicket takes its place");
    }

    @Override
    public void proposeWithTicket(long ticket, byte[] data) {
        this.ticket = ticket;
        digit = data[data.length - 1];
        if (digit == '3') {
            throw new Refusal(Refusal.LOG_FULL);
        }
        todo.add(a -> a.append(++last, List.of(Entry.command(term, data))));
    }

    @Override
    public void written(EntryId durable) {
        commit = durable.index();
        switch (digit) {
            case '1' -> todo.add(a -> a.doneAt(ticket, commit));
            case '2' -> todo.add(a -> a.done(ticket));
            case '4' -> todo.add(a -> a.refuse(ticket, Refusal.UNKNOWN));
            case '5' -> todo.add(a -> a.doneAt(ticket, 1));
            default -> { }
        }
    }

    @Override
    public void answer(Answer answer) {
        todo.forEach(action -> action.accept(answer));
        todo.clear();
        answer.state(leads ? "leader" : "follower", term, vote, leads ? name : "", commit);
    }
}
