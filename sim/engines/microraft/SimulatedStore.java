import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.statemachine.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import wavetank.Answer;
import wavetank.Entry;
import wavetank.EntryId;
import wavetank.Members;
import wavetank.Node;
import wavetank.Snapshot;

/**
 * The simulator's disk as the library's store, and a running hash of the commands as its state
 * machine. Each chunk of a snapshot has that hash and a part of the simulator's application.
 */
final class SimulatedStore implements RaftStore, StateMachine {
  /** The operation of a read, which is no entry. */
  static final Object QUERY = new Object();

  private static final RaftModelFactory MODELS = Messages.MODELS;

  private record Chunk(byte[] application, byte[] hash) implements Serializable {}

  private final int chunkCount;
  /** What the library has persisted of snapshots that are not complete yet, by their index. */
  private final Map<Long, SortedMap<Integer, Object>> persistedChunks = new HashMap<>();

  private final List<Consumer<Answer>> actions;
  private final List<Consumer<Answer>> machineSteps = new ArrayList<>();
  private long hash;
  /** The application's state while the library takes a snapshot, otherwise null. */
  private Snapshot offered;
  private long installedIndex;
  // All changes of one answer are one write. Writes are numbered from 1.
  private long latestWrite;
  private long answeredWrite;
  private long durableWrite;
  private long termWrite;

  SimulatedStore(List<Consumer<Answer>> actions, int chunkCount) {
    this.actions = actions;
    this.chunkCount = chunkCount;
  }

  static boolean isEmpty(Node.Disk disk) {
    return disk.term() == 0 && disk.snapshot() == null && disk.entries().isEmpty();
  }

  private List<Chunk> split(byte[] application, byte[] hash) {
    IntUnaryOperator start = i -> application.length * i / chunkCount;
    return IntStream.range(0, chunkCount)
        .mapToObj(
            i -> Arrays.copyOfRange(application, start.applyAsInt(i), start.applyAsInt(i + 1)))
        .map(part -> new Chunk(part, hash))
        .toList();
  }

  private static Chunk join(List<Object> chunks) {
    ByteArrayOutputStream application = new ByteArrayOutputStream();
    chunks.forEach(chunk -> application.writeBytes(((Chunk) chunk).application));
    return new Chunk(application.toByteArray(), ((Chunk) chunks.getFirst()).hash);
  }

  /** Reads the node's disk. An empty disk yields the state of a new node. */
  RestoredRaftState restore(Node node) {
    Node.Disk disk = node.disk();
    Snapshot snapshot = disk.snapshot();
    long index = snapshot == null ? 0 : snapshot.last().index();
    // The disk has no place for the voting flag. The library sets it when an entry makes the node a
    // voter.
    boolean voting =
        (snapshot == null ? node.members() : snapshot.members()).voters().contains(node.name());
    List<LogEntry> log = new ArrayList<>();
    for (Entry entry : disk.entries()) {
      voting |= entry.kind() == Entry.Kind.CONFIG && entry.members().voters().contains(node.name());
      log.add(MODELS.createLogEntryBuilder()
                  .setIndex(++index)
                  .setTerm((int) entry.term())
                  .setOperation(Messages.operation(entry))
                  .build());
    }
    RaftEndpoint vote = disk.vote().isEmpty() ? null : new Messages.Name(disk.vote());
    return new RestoredRaftState(MODELS.createRaftEndpointPersistentStateBuilder()
                                     .setLocalEndpoint(new Messages.Name(node.name()))
                                     .setVoting(voting)
                                     .build(),
        membersView(0, node.members()),
        MODELS.createRaftTermPersistentStateBuilder()
            .setTerm((int) disk.term())
            .setVotedFor(vote)
            .build(),
        snapshot == null ? null : snapshotEntry(snapshot), log);
  }

  private static RaftGroupMembersView membersView(long index, Members members) {
    return MODELS.createRaftGroupMembersViewBuilder()
        .setLogIndex(index)
        .setMembers(Messages.endpoints(members))
        .setVotingMembers(Messages.endpoints(members.voters()))
        .build();
  }

  private SnapshotEntry snapshotEntry(Snapshot snapshot) {
    long index = snapshot.last().index();
    int term = (int) snapshot.last().term();
    // The disk lacks the membership's own index. The snapshot's index orders memberships in the
    // same way.
    RaftGroupMembersView members = membersView(index, snapshot.members());
    List<SnapshotChunk> chunks = new ArrayList<>();
    for (Chunk chunk : split(snapshot.data(), snapshot.extra())) {
      chunks.add(MODELS.createSnapshotChunkBuilder()
                     .setIndex(index)
                     .setTerm(term)
                     .setOperation(chunk)
                     .setSnapshotChunkIndex(chunks.size())
                     .setSnapshotChunkCount(chunkCount)
                     .setGroupMembersView(members)
                     .build());
    }
    return MODELS.createSnapshotEntryBuilder()
        .setIndex(index)
        .setTerm(term)
        .setSnapshotChunks(chunks)
        .setGroupMembersView(members)
        .build();
  }

  private void write(Consumer<Answer> change) {
    latestWrite = answeredWrite + 1;
    actions.add(change);
  }

  void answered() {
    answeredWrite = latestWrite;
  }

  void written() {
    durableWrite++;
  }

  boolean isDurable() {
    return durableWrite == latestWrite;
  }

  boolean isTermDurable() {
    return durableWrite >= termWrite;
  }

  /** Supplies the application's state for the library's next snapshot. */
  void offer(Snapshot snapshot) {
    offered = snapshot;
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    if (offered == null) {
      actions.add(answer -> answer.unsupported("take its periodic snapshot at index " + index));
    } else {
      byte[] saved = ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
      split(offered.data(), saved).forEach(chunks);
    }
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    var persisted = persistedChunks.computeIfAbsent(chunk.getIndex(), index -> new TreeMap<>());
    persisted.put(chunk.getSnapshotChunkIndex(), chunk.getOperation());
    if (persisted.size() < chunk.getSnapshotChunkCount()) {
      return;
    }
    EntryId last = new EntryId(chunk.getIndex(), chunk.getTerm());
    Chunk saved = join(List.copyOf(persistedChunks.remove(last.index()).values()));
    if (offered != null) {
      offered = null;
      actions.add(answer -> answer.compact(last, saved.hash));
    } else {
      installedIndex = last.index();
      Members members = Messages.members(chunk.getGroupMembersView());
      write(answer -> answer.install(new Snapshot(last, members, saved.application, saved.hash)));
    }
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) {
    write(answer -> answer.save(state.getTerm(), Messages.name(state.getVotedFor())));
    termWrite = latestWrite;
  }

  @Override
  public void persistLogEntries(List<LogEntry> log) {
    long index = log.get(0).getIndex();
    List<Entry> entries = Messages.entries(log);
    write(answer -> answer.append(index, entries));
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    if (index > installedIndex) { // otherwise the snapshot has just replaced the whole log
      write(answer -> answer.append(index, List.of()));
    }
  }

  @Override
  public void deleteSnapshotChunks(long index, int chunks) {
    persistedChunks.remove(index);
  }

  @Override
  public Object getNewTermOperation() {
    return "";
  }

  @Override
  public Object runOperation(long index, Object operation) {
    if (operation != QUERY) {
      byte[] command = ((String) operation).getBytes(StandardCharsets.UTF_8);
      for (byte b : command) {
        hash = hash * 1_000_003 + b;
      }
      String digest = Long.toHexString(hash);
      machineSteps.add(answer -> answer.applied(index, command, digest));
    }
    return null;
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    Chunk saved = join(chunks);
    hash = ByteBuffer.wrap(saved.hash).getLong();
    String digest = Long.toHexString(hash);
    machineSteps.add(answer -> answer.restored(index, saved.application, digest));
  }

  /** Reports what the library has applied and restored since the last report. */
  void reportMachine(Answer answer) {
    machineSteps.forEach(step -> step.accept(answer));
    machineSteps.clear();
  }

  // The simulator does the rest: it flushes each write and drops compacted entries.

  @Override
  public void flush() {}

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {}

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {}

  @Override
  public void truncateLogEntriesUntil(long index) {}
}
