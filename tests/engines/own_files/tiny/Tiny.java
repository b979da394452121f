import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.LongStream;
import wavetank.About;
import wavetank.Answer;
import wavetank.Entry;
import wavetank.EntryId;
import wavetank.Message;
import wavetank.Node;
import wavetank.OwnFiles;
import wavetank.RaftTimer;
import wavetank.Server;
import wavetank.Wavetank;

/** See tiny.py. */
public final class Tiny implements Server {
  private final Path path = OwnFiles.folder().resolve("log");
  private final String name;
  private final boolean isAlone;
  private long term = path.toFile().length();
  private String role = "follower";
  private boolean stands;

  private Tiny(Node node) {
    name = node.name();
    isAlone = node.nodes().size() == 1;
  }

  /** Serves Wavetank. */
  public static void main(String[] args) {
    About about = new About("tiny", "1").message("Ping").modes("files").ownFilesMode("files");
    Wavetank.run(args, about.can("own_files", "syncs", "storage_errors"), Tiny::new);
  }

  @Override
  public void receive(Message message) {}

  @Override
  public void written(EntryId last) {}

  @Override
  public void propose(byte[] data) {}

  @Override
  public void timer(RaftTimer timer) {
    term++;
    role = isAlone ? "leader" : "candidate";
    stands = true;
    try {
      Files.writeString(path, "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      if (System.getenv("NO_SYNC") == null) {
        sync();
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private void sync() throws IOException {
    try {
      OwnFiles.sync(path);
    } catch (IOException error) {
      if (System.getenv("RETRY") == null) {
        throw error;
      } else if (System.getenv("RETRY").equals("write")) {
        Files.writeString(path, "x".repeat((int) term), StandardOpenOption.WRITE);
      }
      OwnFiles.sync(path);
    }
  }

  @Override
  public void answer(Answer answer) {
    if (stands && !isAlone) {
      answer.send("n2", "Ping", term, new byte[0]);
      answer.synced();
      answer.send("n2", "Ping", term, new byte[0]);
    }
    stands = false;
    boolean leads = role.equals("leader");
    answer.state(role, term, stored().vote(), leads ? name : "", leads ? term : 0);
    answer.startTimer(RaftTimer.ELECTION);
  }

  @Override
  public Node.Disk stored() {
    List<Entry> log = LongStream.rangeClosed(1, isAlone ? term : 0).mapToObj(Entry::noop).toList();
    return new Node.Disk(term, term > 0 ? name : "", 0, null, log);
  }
}
