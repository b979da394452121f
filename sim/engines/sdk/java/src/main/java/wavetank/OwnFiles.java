package wavetank;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * For a library that keeps its own files. List own_files in {@link About#can}, give the library
 * {@link #folder}, and show what it has in {@link Server#stored}. If it calls {@link #sync} for
 * every sync, list syncs too.
 */
public final class OwnFiles {
  /** Tells Wavetank of a sync in the middle of a call, and waits until it has read the folder. */
  interface Announcer {
    void announce(String file) throws IOException;
  }

  static volatile Announcer announcer;
  /** Of the node that is asked; null outside Wavetank's calls, and in a run without folders. */
  static volatile OwnFiles current;

  volatile boolean hasSynced;

  private final Path folder;
  private boolean hasStarted;
  /** The syncs of this call that have no place in its answer yet. */
  private int unplaced;
  /** The actions that will precede those of the adapter. */
  private Answer first = new Answer();

  // What the node has shown since its start.
  private long term;
  private String vote = "";
  private EntryId base = new EntryId(0, 0);
  private List<Entry> log = List.of();

  OwnFiles(String folder) {
    this.folder = Path.of(folder);
  }

  /** The folder of the node that is asked; null in a run without own files. */
  public static Path folder() {
    OwnFiles files = current;
    return files == null ? null : files.folder;
  }

  /**
   * Reports a sync of this file or folder, in place of the real one. It returns at once, and the
   * messages of the call wait until the simulated disk has done it. In a run without a folder it
   * does nothing.
   *
   * @throws IOException only with storage_errors in {@link About#can}
   */
  public static void sync(Path file) throws IOException {
    OwnFiles files = current;
    if (files == null) {
      return;
    }
    files.hasSynced = true;
    if (StorageErrors.takeWriteError("sync")) {
      files.markFailedSync(file);
      throw new IOException("Input/output error");
    }
    synchronized (files) {
      if (files.hasStarted && announcer != null) {
        announcer.announce(file.toAbsolutePath().toString());
        files.unplaced++;
      }
    }
  }

  /**
   * Sets the file's times, by which Wavetank sees whether it is written again. A store into a
   * memory map need not change them, so a node with such a map gets no mark.
   */
  private void markFailedSync(Path file) throws IOException {
    Path maps = Path.of("/proc/self/maps");
    if (Files.exists(maps)
        && file.toRealPath().startsWith(folder)
        && Files.readAllLines(maps).stream()
            .noneMatch(line -> line.contains("w-s ") && line.contains(folder + "/"))) {
      FileTime mark = FileTime.fromMillis(1_000_000_000_000L);
      Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(mark, mark, null);
    }
  }

  /** Whether a sync of this call was still without a place. */
  static boolean placeSync() {
    OwnFiles files = current;
    return files != null && files.takeUnplaced();
  }

  private synchronized boolean takeUnplaced() {
    final boolean exists = unplaced > 0;
    unplaced = Math.max(0, unplaced - 1);
    return exists;
  }

  /** Notes the writes that lead to what the library has now. */
  void follow(Node.Disk stored, Call call) {
    if (stored != null) {
      show(stored, call.text("call").equals("snapshot") ? call.id("last") : null, first);
    }
  }

  /** Puts those writes and the remaining syncs before the call's messages, which rely on them. */
  static void endCall(Answer answer) {
    OwnFiles files = current;
    current = null;
    if (files == null) {
      return;
    }
    while (files.takeUnplaced()) {
      files.first.add("sync");
    }
    answer.addFirst(new Call(files.first.fields).<Map<String, Object>>list("do"));
    files.first = new Answer();
    files.hasStarted = true;
  }

  private void show(Node.Disk stored, EntryId asked, Answer answer) {
    if (stored.term() != term || !stored.vote().equals(vote)) {
      term = stored.term();
      vote = stored.vote();
      answer.save(term, vote);
    }
    if (stored.snapshot() != null && !stored.snapshot().last().equals(base)) {
      showSnapshot(stored.snapshot(), asked, answer);
    }
    List<Entry> now = new ArrayList<>(stored.entries());
    int same = 0;
    while (same < Math.min(now.size(), log.size()) && isSame(now.get(same), log.get(same))) {
      same++;
    }
    if (same < Math.max(now.size(), log.size())) {
      answer.append(base.index() + same + 1, now.subList(same, now.size()));
    }
    log = now;
  }

  private void showSnapshot(Snapshot snapshot, EntryId asked, Answer answer) {
    long covered = snapshot.last().index() - base.index();
    boolean keepsLog =
        0 < covered
            && covered <= log.size()
            && log.get((int) covered - 1).term() == snapshot.last().term();
    if (snapshot.last().equals(asked)) {
      answer.compact(asked);
    } else {
      answer.install(snapshot);
      List<Map<String, Object>> actions = new Call(answer.fields).list("do");
      actions.get(actions.size() - 1).put("keeps_log", keepsLog);
    }
    base = snapshot.last();
    log = keepsLog ? log.subList((int) covered, log.size()) : List.of();
  }

  private static boolean isSame(Entry a, Entry b) {
    return a.term() == b.term() && a.kind() == b.kind() && Arrays.equals(a.data(), b.data());
  }
}
