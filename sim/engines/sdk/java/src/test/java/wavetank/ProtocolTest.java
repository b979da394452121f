package wavetank;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.Test;

/** Plays Wavetank's side of the protocol, in this process. The JSON here has ' for quotes. */
public class ProtocolTest {
  private static final String EMPTY = "'disk':{'term':0,'vote':'','entries':[]}";

  private final About about = new About("test", "1").can("snapshot", "storage_errors");
  private final List<String> calls = new ArrayList<>();
  private final Wavetank engine = new Wavetank(about, Recorder::new);
  private Consumer<Answer> onAnswer = answer -> {};
  private Node.Disk stored;
  private Node started;

  private final class Recorder implements Server {
    Recorder(Node node) {
      started = node;
    }

    @Override
    public void receive(Message message) {}

    @Override
    public void timer(RaftTimer timer) {}

    @Override
    public void written(EntryId last) {}

    @Override
    public void propose(byte[] data) {}

    @Override
    public void wake() {
      calls.add("wake at " + Wavetank.now());
    }

    @Override
    public void snapshot(Snapshot snapshot) {}

    @Override
    public Node.Disk stored() {
      return stored;
    }

    @Override
    public void onStop() {
      calls.add("stop");
      Wavetank.always("too late", false);
    }

    @Override
    public void answer(Answer answer) {
      onAnswer.accept(answer);
    }
  }

  private String ask(String call, String more) throws Throwable {
    String line = "{'call':'" + call + "','node':'n1'," + more + "}";
    StringBuilder out = new StringBuilder();
    Json.write(engine.answer(new Call(Json.read(line.replace('\'', '"')))), out);
    return out.toString().replace('"', '\'');
  }

  private String start(String more) throws Throwable {
    return ask("start", "'election':[1,2]," + more);
  }

  @Test
  public void theGreetingHasTheDeclarations() throws Throwable {
    about.independentNodes().leadersOrderedByNode().storesLeaderAsVote().leaderResumes()
        .modes("ticks").sometimes("rare").can("applied");
    assertEquals("{'protocol':1,'processes':'one','debugger':'ide','name':'test','version':'1',"
        + "'independent_nodes':true,'leaders_ordered_by_node':true,'stores_leader_as_vote':true,"
        + "'leader_resumes':true,'modes':['ticks'],'sometimes':['rare'],"
        + "'can':['snapshot','storage_errors','applied'],'cannot':[],'messages':{}}",
        ask("hello", "'now':0"));
  }

  @Test
  public void storageErrorsAreCountedDownAndComeFirst() throws Throwable {
    onAnswer = answer -> {
      answer.stopWake();
      while (StorageErrors.writeFails("append")) {
        calls.add("retry");
      }
      assertTrue(!StorageErrors.readFails("entry"));
    };
    String error = "{'do':'storage_error','op':'write','what':'append'},";
    assertEquals("{'do':[" + error + error + "{'do':'wake','stop':true}]}",
        start(EMPTY + ",'storage_errors':{'writes':2,'reads':0}"));
    assertEquals("{'do':[{'do':'wake','stop':true}]}", ask("wake", "'now':1"));
  }

  @Test
  public void onlyAnExceptionBeforeTheNextWriteHaltsTheNode() throws Throwable {
    String due = "'storage_errors':{'writes':0,'reads':1}";
    start(EMPTY);
    onAnswer = answer -> {
      StorageErrors.readFails("entry");
      if (Wavetank.now() == 2) {
        answer.save(1, "");
      }
      throw new IllegalStateException("no disk");
    };
    assertEquals("{'do':[{'do':'storage_error','op':'read','what':'entry'},"
        + "{'do':'halt','why':'java.lang.IllegalStateException: no disk','abrupt':true}]}",
        ask("wake", "'now':1," + due));
    assertThrows(IllegalStateException.class, () -> ask("wake", "'now':2," + due));
    assertThrows(IllegalStateException.class, () -> ask("wake", "'now':3"));
  }

  private void store(long index, long term, long... terms) {
    Members members = new Members(List.of("n1"), List.of(), List.of(), false);
    Snapshot snapshot = new Snapshot(new EntryId(index, term), members, new byte[0]);
    List<Entry> entries = Arrays.stream(terms).mapToObj(Entry::noop).toList();
    stored = new Node.Disk(2, "", 0, index == 0 ? null : snapshot, entries);
  }

  private static String writes(String answer) {
    return Pattern.compile("'do':'\\w+'|'index':\\d+|'keeps_log':true")
        .matcher(answer).results().map(it -> it.group().replaceAll("'do':|'", ""))
        .toList().toString();
  }

  @Test
  public void onlyChangesOfOwnFilesAreWrittenAndTheyComeFirst() throws Throwable {
    onAnswer = Answer::stopWake;
    store(0, 0, 1, 1);
    assertEquals("[save, append, index:1, wake]", writes(start(EMPTY + ",'folder':'/n1'")));
    store(1, 1, 1);
    assertEquals("[compact, wake]", writes(ask("snapshot", "'last':'1@1'")));
    store(1, 1, 2, 2);
    assertEquals("[append, index:2, wake]", writes(ask("wake", "'now':1")));
    store(2, 2, 2);
    assertEquals("[install, keeps_log:true, wake]", writes(ask("wake", "'now':1")));
    store(5, 2);
    assertEquals("[install, wake]", writes(ask("wake", "'now':1")));
    assertEquals("[wake]", writes(ask("wake", "'now':1")));
  }

  @Test
  public void forcingNeedsNoRunningNode() throws Throwable {
    about.forceConfig((node, members) -> {
      if (node.disk().term() == 0) {
        throw new Refusal("no state");
      }
      return new Snapshot(new EntryId(2, 1), members, new byte[0], new byte[] {1, 2});
    });
    String call = "'election':[1,2],'forced':{'voters':['n2']},";
    assertTrue(ask("hello", "'now':0").contains("'force_config']"));
    assertEquals("{'do':[{'do':'forced','last':'2@1','members':{'voters':['n2'],'outgoing':[],"
        + "'learners':[],'manual_leave':false},'extra':'AQI='}]}",
        ask("force_config", call + EMPTY.replace("'term':0", "'term':1")));
    assertTrue(ask("force_config", call + EMPTY).contains("'refused':'no state'"));
  }

  @Test
  public void extrasAreWrittenAndRead() throws Throwable {
    EntryId last = new EntryId(1, 1);
    onAnswer = answer -> {
      Node.Disk disk = started.disk();
      answer.save(1, "", 0, disk.extra());
      answer.append(2, disk.entries());
      answer.compact(last, disk.snapshot().extra());
      answer.install(disk.snapshot());
    };
    String entries = "'entries':[{'term':1,'extra':'AA==','kind':'noop'},{'term':1,'data':'x'}]";
    String snapshot = "'last':'1@1','members':{'voters':[],'outgoing':[],'learners':[],"
        + "'manual_leave':false},'data':'s','extra':'AQI='";
    assertEquals("{'do':[{'do':'save','term':1,'vote':'','commit':0,'extra':'/w=='},"
        + "{'do':'append','index':2," + entries + "},{'do':'compact','last':'1@1','extra':'AQI='},"
        + "{'do':'install'," + snapshot + "}]}",
        start("'modes':['ticks'],'disk':{'extra':'/w=='," + entries + ",'snapshot':{" + snapshot
            + "}}"));
    assertArrayEquals(new byte[] {-1}, started.disk().extra());
    assertEquals(List.of("ticks"), started.modes());
  }

  @Test
  public void reportsOmitWhatIsNotGiven() throws Throwable {
    onAnswer = answer -> {
      answer.restored(1, new byte[0], "");
      answer.applied(new EntryId(2, 3), "1 add 1".getBytes(UTF_8), "d");
      answer.match(Map.of("n3", 0L, "n2", 2L));
      answer.wakeAt(5);
      answer.stopWake();
      answer.wantSnapshot();
    };
    assertEquals("{'do':[{'do':'restored','index':1},"
        + "{'do':'applied','index':2,'data':'1 add 1','digest':'d','term':3},{'do':'wake','at':5},"
        + "{'do':'wake','stop':true},{'do':'want_snapshot'}],'match':{'n2':2,'n3':0}}",
        start(EMPTY));
  }

  @Test
  public void assertionsJoinTheAnswerOfTheirCall() throws Throwable {
    onAnswer = answer -> {
      Wavetank.always("holds", true);
      CompletableFuture.runAsync(() -> Wavetank.always("fails", false, "why")).join();
      Wavetank.sometimes("now");
      Wavetank.sometimes("now");
    };
    assertEquals("{'do':[{'do':'sometimes','name':'now'},"
        + "{'do':'always','name':'fails','holds':false,'detail':'why'}]}", start(EMPTY));
    onAnswer = answer -> {};
    assertEquals("{'do':[]}", ask("wake", "'now':9"));
    assertEquals("{'do':[]}", ask("stop", "'now':9"));
    assertEquals(List.of("wake at 9", "stop"), calls);
    assertThrows(AssertionError.class, () -> Wavetank.always("outside", false));
  }

  @Test
  public void watchedFuturesFailTheirNodeUnlessCancelled() throws Throwable {
    CompletableFuture<Void> failing = new CompletableFuture<>();
    onAnswer = answer -> {
      Wavetank.watch(failing);
      Wavetank.watch(new CompletableFuture<>()).cancel(true);
    };
    start(EMPTY);
    RuntimeException planted = new IllegalStateException();
    onAnswer = answer -> failing.completeExceptionally(planted);
    assertSame(planted, assertThrows(RuntimeException.class, () -> ask("wake", "'now':0")));
  }

  @Test
  public void linesAreFormattedOnlyIfTheRunKeepsThem() throws Throwable {
    PrintStream before = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      Wavetank.connectLogging(Level.FINE);
      onAnswer = answer -> Logger.getLogger("a.Raft").fine(() -> "line " + calls.add("format"));
      start(EMPTY);
      start("'log':true," + EMPTY);
      assertTrue(Wavetank.isLogging());
      start(EMPTY);
    } finally {
      System.setErr(before);
    }
    assertEquals(List.of("format"), calls);
    assertEquals("FINE Raft: line true\n", printed.toString(UTF_8));
  }
}
